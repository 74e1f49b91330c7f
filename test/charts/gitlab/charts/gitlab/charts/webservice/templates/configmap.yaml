{{- if .Values.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
data:
  gitlab.yml: |
    host: {{ include "gitlab.host" (dict "root" . "name" "gitlab") }}
    https: {{ .Values.global.hosts.https }}
    csp: {{ .Values.global.appConfig.contentSecurityPolicy.enabled }}
    maxRequestsPerDay: {{ .Values.global.appConfig.maxRequestsPerDay | int }}
[%- if before "10.5.0" %]
    defaultTheme: {{ .Values.global.appConfig.defaultTheme }}
[%- else %]
    sessionExpireMinutes: {{ .Values.global.appConfig.sessionExpireMinutes }}
[%- end %]
    {{- range $name := list "artifacts" "lfs" "uploads" "packages" }}
    {{- $store := index $.Values.global.appConfig $name }}
    {{ $name }}:
      enabled: {{ $store.enabled }}
      bucket: {{ $store.bucket }}
    {{- end }}
    {{- range $name, $settings := dict "smtp" .Values.global.smtp "email" .Values.global.email "backups" .Values.global.appConfig.backups }}
    {{- with $settings }}
    {{ $name }}: {{ toJson . }}
    {{- end }}
    {{- end }}
    {{- with .Values.global.clickhouse }}
    {{- if .enabled }}
    clickhouse:
      url: {{ .main.url }}
      database: {{ .main.database }}
      username: {{ .main.username }}
    {{- end }}
    {{- end }}
[%- if since "10.4.0" %]
    {{- with .Values.global.appConfig.orbit }}
    {{- if .enabled }}
    orbit:
      grpcEndpoint: {{ .grpcEndpoint }}
    {{- end }}
    {{- end }}
[%- end %]
    {{- if .Values.global.openbao.enabled }}
    openbao:
      url: {{ .Values.global.openbao.host | default (printf "http://%s-openbao.%s.svc:8200" .Release.Name .Release.Namespace) }}
    {{- end }}
  database.yml: |
    host: {{ include "gitlab.psql.host" . }}
    port: {{ .Values.global.psql.port }}
    database: {{ .Values.global.psql.database }}
    username: {{ .Values.global.psql.username }}
  # The parts of the published files that say where the data is.
  database.yml.erb: |
    production:
      main:
        database: {{ .Values.global.psql.database }}
        password: <%= File.read('/etc/gitlab/postgres/psql-password').strip.to_json %>
        host: {{ include "gitlab.psql.host" . | quote }}
        port: {{ .Values.global.psql.port }}
  gitlab.yml.erb: |
    production:
      {{- if .Values.global.appConfig.object_store.enabled }}
      object_store:
        enabled: true
        connection: <%= YAML.load_file("/etc/gitlab/objectstorage/object_store").to_json() %>
        objects:
          lfs:
            bucket: {{ .Values.global.appConfig.lfs.bucket }}
[%- if before "10.4.0" %]
          {{- if and .Values.global.pages.enabled .Values.global.pages.objectStore.enabled }}
          pages:
            bucket: gitlab-pages
          {{- end }}
      {{- else if not .Values.global.appConfig.uploads.enabled }}
      uploads:
        enabled: false
[%- end %]
      {{- end }}
[%- if before "10.4.0" %]
      gitlab:
        host: {{ include "gitlab.host" (dict "root" . "name" "gitlab") }}
      gitlab_kas:
        enabled: {{ .Values.global.kas.enabled }}
        internal_url: grpc://{{ include "gitlab.release" . }}-kas.{{ .Release.Namespace }}.svc:8153
      pages:
        enabled: {{ .Values.global.pages.enabled }}
        local_store:
          enabled: {{ .Values.global.pages.localStore.enabled }}
      {{- if .Values.global.openbao.enabled }}
      openbao:
        url: https://{{ .Values.global.openbao.host | default (include "gitlab.host" (dict "root" . "name" "openbao")) }}
      {{- end }}
[%- end %]
      lfs:
        enabled: {{ .Values.global.appConfig.lfs.enabled }}
      registry:
        enabled: {{ .Values.global.registry.enabled }}
        host: {{ .Values.global.registry.host | default (include "gitlab.host" (dict "root" . "name" "registry")) }}
        api_url: http://{{ .Values.global.registry.api.host | default (printf "%s-registry.%s.svc" (include "gitlab.release" .) .Release.Namespace) }}:5000
      repositories:
        storages:
          {{- $gitaly := printf "%s-gitaly" (include "gitlab.release" .) }}
          {{- range $i, $name := .Values.global.gitaly.internal.names }}
          {{ $name }}:
            gitaly_address: tcp://{{ $gitaly }}-{{ $i }}.{{ $gitaly }}.{{ $.Release.Namespace }}.svc:8075
          {{- end }}
          {{- range .Values.global.gitaly.external }}
          {{ .name }}:
            gitaly_address: tcp://{{ .hostname }}:{{ .port | default 8075 | int }}
          {{- end }}
[%- if before "10.4.0" %]
  configure: |
    set -e
    for secret in postgres redis objectstorage rails-secrets; do
      [ ! -e "/init-config/$secret" ] || cp -r -L "/init-config/$secret" /init-secrets/
    done
[%- end %]
  {{- with .Values.global.clickhouse }}
  {{- if .enabled }}
  click_house.yml.erb: |
    production:
      main: {url: {{ .main.url | quote }}, database: {{ .main.database | quote }}}
  {{- end }}
  {{- end }}
  {{- with ((.Values.global.email).smime).secretName }}
  smime.yml.erb: |
    key: <%= File.read("/etc/gitlab/smime/{{ . }}").to_json %>
  {{- end }}
  resque.yml.erb: |
    production:
      url: redis://{{ include "gitlab.redis.host" . }}:{{ .Values.global.redis.port }}
  resque.yml: |
    url: redis://{{ include "gitlab.redis.host" . }}:{{ .Values.global.redis.port }}
{{- end }}
