{{- define "orbit.indexerConfig" -}}
nats:
  {{- include "orbit.nats" .root | nindent 2 }}
  consumer_name: {{ .root.Values.nats.consumerName | quote }}
datalake:
  {{- include "orbit.clickhouse" .root.Values.clickhouse.datalake | nindent 2 }}
graph:
  {{- include "orbit.clickhouse" .root.Values.clickhouse.graph | nindent 2 }}
gitlab:
  {{- include "orbit.gitlab" .root | nindent 2 }}
metrics:
  {{- include "orbit.metrics" (dict "root" .root "logLevel" .settings.logLevel) | nindent 2 }}
engine:
  {{- $engine := mergeOverwrite (deepCopy .root.Values.engine) (.settings.engine | default dict) }}
  {{- toYaml (merge (dict "modules" (.settings.modules | default list)) $engine) | nindent 2 }}
schedule:
  {{- toYaml .root.Values.schedule | nindent 2 }}
analytics:
  {{- include "orbit.analytics" .root | nindent 2 }}
{{- with .root.Values.features }}
features:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- if .Values.indexer.enabled }}
{{- range $key, $given := .Values.indexer.pools }}
{{- $pool := include "orbit.pool" (dict "root" $ "pool" $given) | fromYaml }}
{{- if $pool.enabled }}
{{- $call := dict "root" $ "component" "indexer" "pool" $key "name" (include "orbit.poolName" (dict "root" $ "pool" $key)) "settings" $pool "keys" (list "datalakePassword" "graphPassword" "gitlabJwtSigningKey") "text" (include "orbit.indexerConfig" (dict "root" $ "settings" $pool)) "ports" (dict "health" 4202) }}
{{- if not $pool.keda.enabled }}
{{- $_ := set $call "replicas" $pool.replicas }}
{{- end }}
---
{{ include "orbit.configMap" $call }}
---
{{ include "orbit.workload" $call }}
{{- if and $pool.pdb.enabled (ge (int $pool.replicas) 2) }}
---
{{ include "orbit.pdb" $call }}
{{- end }}
{{- if $.Values.metrics.prometheus.enabled }}
---
{{ include "orbit.podMonitor" $call }}
{{- end }}
{{- if $pool.keda.enabled }}
{{ include "orbit.scaledObject" $call }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
