apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Chart.Name }}
data:
  b: {{ .Values.b }}{{ if .Values.a }}{{ fail "a or b" }}{{ end }}
