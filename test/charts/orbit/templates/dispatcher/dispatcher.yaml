{{- define "orbit.dispatcherConfig" -}}
nats:
  {{- include "orbit.nats" . | nindent 2 }}
datalake:
  {{- include "orbit.clickhouse" .Values.clickhouse.datalake | nindent 2 }}
graph:
  {{- include "orbit.clickhouse" .Values.clickhouse.graph | nindent 2 }}
metrics:
  {{- include "orbit.metrics" (dict "root" . "logLevel" .Values.dispatcher.logLevel) | nindent 2 }}
schedule:
  {{- toYaml .Values.schedule | nindent 2 }}
analytics:
  {{- include "orbit.analytics" . | nindent 2 }}
{{- end }}
{{- if .Values.dispatcher.enabled }}
{{- $call := dict "root" . "component" "dispatcher" "name" (printf "%s-dispatcher" (include "orbit.fullname" .)) "settings" .Values.dispatcher "keys" (list "datalakePassword" "graphPassword") "replicas" 1 "text" (include "orbit.dispatcherConfig" .) "ports" (dict "health" 4203) }}
{{ include "orbit.configMap" $call }}
---
{{ include "orbit.workload" $call }}
{{- if $.Values.metrics.prometheus.enabled }}
---
{{ include "orbit.podMonitor" $call }}
{{- end }}
{{- end }}
