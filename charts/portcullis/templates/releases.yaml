{{- if .Values.releases.enabled }}
# The check of HelmReleases and Applications reads charts that anyone may have packed, so it has pods of its own: nothing waits for them.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: portcullis-releases
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis-releases" | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: portcullis-releases
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis-releases" | nindent 4 }}
spec:
  selector:
    app.kubernetes.io/name: portcullis-releases
  ports:
    - name: webhook
      port: 443
      targetPort: webhook
      protocol: TCP
---
{{- $host := printf "portcullis-releases.%s.svc" .Release.Namespace }}
{{- $args := list "--controllers=false" "--release-webhook" (printf "--webhook-dns-names=%s,%s.cluster.local" $host $host)
  (printf "--release-chart-hosts=%s" (join "," .Values.releases.chartHosts)) }}
{{- if .Values.certManager.enabled }}
{{- $args = append $args "--webhook-cert-dir=/etc/portcullis/certificate" }}
{{- end }}
{{ include "portcullis.deployment" (dict "root" . "key" "releases" "settings" .Values.releases "args" $args "plain" true
  "deployment" "portcullis-releases" "account" "portcullis-releases" "name" "portcullis-releases" "webhooks" true) }}
{{- end }}
