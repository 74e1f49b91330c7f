apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "gitlab.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "gitlab.selector" . | nindent 8 }}
    spec:
      containers:
        - name: registry
          image: {{ printf "%s/registry:v%s" .Values.global.image.registry (include "gitlab.version" .) }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: config, mountPath: /etc/docker/registry}
            {{- if .Values.storage.secret }}
            - {name: registry-secrets, mountPath: /config}
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ include "gitlab.fullname" . }}
            items: [{key: config.yml.tpl, path: config.yml}]
      {{- with .Values.storage.secret }}
        - name: registry-secrets
          projected:
            sources:
              - secret:
                  name: {{ . }}
                  items:
                    - {key: {{ $.Values.storage.key }}, path: storage/config}
      {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
data:
  config.yml.tpl: |
    version: 0.1
    {{- if .Values.storage.secret }}
    storage:
[%- if since "10.6.0" %]
    {% file.Read "/config/storage/config" | strings.Indent 2 %}
      {% print "delete: {enabled: true}" %}
[%- else %]
      s3: {bucket: named-in-the-secret}
[%- end %]
      maintenance: {readonly: {enabled: false}}
    {{- else if dig "minio" "enabled" false .Values.global }}
    storage: {s3: {bucket: registry}}
    {{- else }}
    storage: {filesystem: {rootdirectory: /tmp/registry}}
    {{- end }}
    {{- if (.Values.database).enabled }}
    database:
      enabled: {{ .Values.database.enabled }}
      host: {{ .Values.database.host | default (include "gitlab.psql.host" .) | quote }}
      dbname: registry
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
spec:
  selector:
    {{- include "gitlab.selector" . | nindent 4 }}
  ports:
    - name: registry
      port: 5000
