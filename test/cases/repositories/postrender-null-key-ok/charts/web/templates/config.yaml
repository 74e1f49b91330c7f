apiVersion: v1
kind: ConfigMap
metadata:
  labels:
  name: {{ .Release.Name }}-{{ .Chart.Name }}
data:
  replicas: "{{ .Values.replicas }}"
  tag: "{{ .Values.tag }}"
