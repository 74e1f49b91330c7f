apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Chart.Name }}
data:
  {{- define "one" }}{{ .Values.hidden }}{{ end }}
  a: {{ include .Values.mode . }}{{ randAlpha 8 }}{{ toYaml .Values | sha256sum }}{{ .Values.logLevel }}{{ .Values.extraOptions.retries }}
