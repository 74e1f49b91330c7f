{{- if .Values.webserver.enabled }}
{{- $settings := .Values.webserver }}
{{- $keys := list "gitlabJwtVerifyingKey" "gitlabJwtSigningKey" "graphReadPassword" }}
{{- if .Values.billing.quota.enabled }}
{{- $keys = append $keys "quotaApiToken" }}
{{- end }}
{{- $call := dict "root" . "component" "webserver" "name" (printf "%s-webserver" (include "orbit.fullname" .)) "settings" $settings "keys" $keys "replicas" $settings.replicas "text" (include "orbit.webserverConfig" .) "ports" (dict "http" $settings.service.httpPort "grpc" $settings.service.grpcPort) }}
{{ include "orbit.configMap" $call }}
---
{{ include "orbit.workload" $call }}
{{- if and $settings.pdb.enabled (ge (int $settings.replicas) 2) }}
---
{{ include "orbit.pdb" $call }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $call.name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "orbit.labels" $call | nindent 4 }}
  annotations:
    {{- with $settings.service.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  type: {{ $settings.service.type }}
  ports:
    {{- range $name, $port := $call.ports }}
    - {name: {{ $name }}, port: {{ int $port }}, targetPort: {{ $name }}}
    {{- end }}
  selector:
    {{- include "orbit.selector" $call | nindent 4 }}
{{- if $.Values.metrics.prometheus.enabled }}
---
{{ include "orbit.podMonitor" $call }}
{{- end }}
{{- end }}
