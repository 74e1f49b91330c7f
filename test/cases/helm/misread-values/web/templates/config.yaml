apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Chart.Name }}
data:
  a: "{{ with .Values }}{{ .tag }} {{ .build }} {{ if .enabled }}on{{ end }} {{ .printed }} {{ .exact }} {{ .cpu }} {{ int .converted }}{{ end }}"
