{{- if (.Values.monitoring.secure).enabled }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: portcullis-metrics-auth
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
  - kind: ServiceAccount
    name: portcullis-manager
    namespace: {{ .Release.Namespace }}
  {{- if include "portcullis.gated" . }}
  - kind: ServiceAccount
    name: portcullis-webhooks
    namespace: {{ .Release.Namespace }}
  {{- end }}
  {{- if .Values.releases.enabled }}
  - kind: ServiceAccount
    name: portcullis-releases
    namespace: {{ .Release.Namespace }}
  {{- end }}
---
# Bind this role to the ServiceAccount of Prometheus.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: portcullis-metrics-reader
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
{{- end }}
