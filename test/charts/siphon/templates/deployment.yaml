{{- include "siphon.prepareDeployments" . }}
{{- range $name, $deployment := .Values.deployments }}
{{- if $deployment.enabled }}
{{- $labels := mergeOverwrite (deepCopy $.Values.labels) ($deployment.labels | default dict) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ $.Values.namespace }}
  labels:
    {{- include "siphon.labels" (dict "root" $ "name" $name) | nindent 4 }}
    {{- with $labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $deployment.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ coalesce $deployment.replicas $.Values.replicas 1 | int }}
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    {{- include "siphon.pod" (dict "root" $ "name" $name "deployment" $deployment "labels" $labels) | nindent 4 }}
{{- end }}
{{- end }}
