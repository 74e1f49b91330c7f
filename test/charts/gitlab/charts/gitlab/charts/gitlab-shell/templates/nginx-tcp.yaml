{{- if and .Values.enabled (eq .Values.global.ingress.provider "nginx") }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.release" . }}-nginx-ingress-tcp
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
data:
  {{ .Values.global.shell.port | quote }}: {{ printf "%s/%s:%v" .Release.Namespace (include "gitlab.fullname" .) .Values.global.shell.port }}
{{- end }}
