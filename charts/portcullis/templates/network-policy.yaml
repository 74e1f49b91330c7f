{{- if .Values.networkPolicy.create }}
{{- $keys := list "manager" }}
{{- if include "portcullis.gated" . }}
{{- $keys = append $keys "webhooks" }}
{{- end }}
{{- if .Values.releases.enabled }}
{{- $keys = append $keys "releases" }}
{{- end }}
{{- $webhookPorts := list }}
{{- $metricsPorts := list }}
{{- range $keys }}
{{- $ports := include "portcullis.ports" (dict "root" $ "key" .) | fromYaml }}
{{- $webhookPorts = append $webhookPorts $ports.webhook | compact | uniq }}
{{- $metricsPorts = append $metricsPorts $ports.metrics | uniq }}
{{- end }}
# Who reaches the operator. What is not listed is closed to other pods; the probes come from the pod's own node, which a
# NetworkPolicy never stops.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: portcullis-manager
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/part-of: portcullis
  policyTypes: [Ingress]
  ingress:
    {{- if $webhookPorts }}
    # The webhooks. The API server is no pod, and where its requests come from differs from cluster to cluster: a source
    # here that leaves it out stops every change of the operator's kinds. docs/operator/hardening.md has the sources to add.
    - ports:
        {{- range $webhookPorts }}
        - port: {{ . }}
          protocol: TCP
        {{- end }}
      {{- with .Values.networkPolicy.apiServer }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    - ports:
        {{- range $metricsPorts }}
        - port: {{ . }}
          protocol: TCP
        {{- end }}
      {{- with .Values.networkPolicy.metrics }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
