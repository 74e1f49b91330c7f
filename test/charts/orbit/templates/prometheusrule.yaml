{{- if .Values.alerts.enabled }}
{{- if not .Values.metrics.prometheus.enabled }}
{{- fail "alerts.enabled needs metrics.prometheus.enabled: without it nothing is measured" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "orbit.fullname" . }}-alerts
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "orbit.labels" (dict "root" . "component" "alerts") | nindent 4 }}
    {{- with .Values.alerts.additionalLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    - name: orbit
      rules:
        - alert: OrbitIndexerStalled
          expr: sum(rate(orbit_indexed_total[10m])) == 0
          for: 30m
          annotations:
            summary: 'Nothing was indexed for {{ "{{ $value }}" }}'
{{- end }}
