{{- if .Values.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
data:
  database.yml.erb: |
    production:
      main:
        database: {{ .Values.global.psql.database }}
        host: {{ include "gitlab.psql.host" . | quote }}
        port: {{ .Values.global.psql.port }}
  {{- with ((.Values.global.email).smime).secretName }}
  smime.yml.erb: |
    key: <%= File.read("/etc/gitlab/smime/{{ . }}").to_json %>
  {{- end }}
  sidekiq.yml: |
    concurrency: {{ .Values.concurrency }}
    maxRss: {{ .Values.memoryKiller.maxRss | int64 }}
{{- end }}
