apiVersion: v1
kind: ServiceAccount
metadata:
  name: portcullis-manager
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
---
{{- $args := list "--leader-elect" "--webhook-port=0" }}
{{- with .Values.releaseServiceAccount }}
{{- $args = append $args (printf "--default-service-account=%s" .) }}
{{- end }}
{{ include "portcullis.deployment" (dict "root" . "key" "manager" "settings" .Values.manager "args" $args
  "deployment" "portcullis-manager" "account" "portcullis-manager" "name" "portcullis" "webhooks" false) }}
