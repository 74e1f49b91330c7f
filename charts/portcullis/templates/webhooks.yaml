{{- if include "portcullis.gated" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: portcullis-webhooks
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis-webhooks" | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: portcullis-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis-webhooks" | nindent 4 }}
spec:
  selector:
    app.kubernetes.io/name: portcullis-webhooks
  ports:
    - name: webhook
      port: 443
      targetPort: webhook
      protocol: TCP
{{- if gt (int .Values.webhooks.replicas) 1 }}
---
# Without a replica nothing of the operator's kinds can be written.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: portcullis-webhooks
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis-webhooks" | nindent 4 }}
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: portcullis-webhooks
{{- end }}
---
{{- $args := list "--controllers=false" }}
{{- if .Values.certManager.enabled }}
{{- $args = append $args "--webhook-cert-dir=/etc/portcullis/certificate" }}
{{- end }}
{{- if and .Values.gitlab.enabled .Values.webhooks.configMaps }}
{{- $args = append $args "--configmap-webhook" }}
{{- end }}
{{- if .Values.webhooks.admitUncheckedDryRuns }}
{{- $args = append $args "--admit-unchecked-dry-runs" }}
{{- end }}
{{ include "portcullis.deployment" (dict "root" . "key" "webhooks" "settings" .Values.webhooks "args" $args
  "deployment" "portcullis-webhooks" "account" "portcullis-webhooks" "name" "portcullis-webhooks" "webhooks" true) }}
{{- end }}
