[%- if since "10.0.0" %]
{{- $psql := .Values.global.openbao.psql }}
{{- if and .Values.enabled $psql.host }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}-openbao-db
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
data:
  db-connection.env: |
    OPENBAO_DATABASE_HOST={{ $psql.host }}
    OPENBAO_DATABASE_PORT={{ $psql.port }}
    OPENBAO_DATABASE_NAME={{ $psql.database }}
  {{- $login := .Values.backups.openbao.database }}
  {{- with $login.backupUser }}
  backup-user: OPENBAO_DATABASE_USER={{ . }}
  {{- end }}
  {{- with $login.restoreUser }}
  restore-user: OPENBAO_DATABASE_USER={{ . }}
  {{- end }}
  {{- with $login.password }}
  secret-reference: {{ toJson . | quote }}
  {{- end }}
{{- end }}
[%- end %]
