apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
{{- range .Values.env }}
  {{ .name }}: {{ quote .value }}
{{- end }}
