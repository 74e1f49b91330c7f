apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Chart.Name }}
data:
  a: {{ .Values.a }}{{ if .Values.tls }}{{ .Values.issuer }}{{ end }}
