{{- with .Values.monitoring.serviceMonitor }}
{{- if .create }}
apiVersion: v1
kind: Service
metadata:
  name: portcullis-metrics
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis-metrics" | nindent 4 }}
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/part-of: portcullis
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
      protocol: TCP
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: portcullis
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- merge (deepCopy .labels) (include "portcullis.labels" "portcullis-metrics" | fromYaml) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: portcullis-metrics
  endpoints:
    - port: metrics
      # The metrics name namespaces themselves.
      honorLabels: true
      {{- if ($.Values.monitoring.secure).enabled }}
      scheme: https
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      tlsConfig:
        {{- with $.Values.monitoring.secure.certificateSecret }}
        serverName: portcullis-metrics.{{ $.Release.Namespace }}.svc
        ca:
          secret:
            name: {{ . | quote }}
            key: ca.crt
        {{- else }}
        insecureSkipVerify: true
        {{- end }}
      {{- end }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.alerts }}
{{- if .create }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: portcullis
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- merge (deepCopy .labels) (include "portcullis.labels" "portcullis" | fromYaml) | toYaml | nindent 4 }}
spec:
  {{- $.Files.Get "monitoring/alerts.yaml" | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.dashboard }}
{{- if .create }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: portcullis-dashboard
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- merge (deepCopy .labels) (include "portcullis.labels" "portcullis" | fromYaml) | toYaml | nindent 4 }}
data:
  portcullis.json: |
    {{- $.Files.Get "monitoring/dashboard.json" | nindent 4 }}
{{- end }}
{{- end }}
