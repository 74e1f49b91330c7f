{{- if .Values.enabled }}
# None of these objects names its namespace.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
data:
  config.toml: |
    listen_addr = "0.0.0.0:8075"
[%- if since "10.6.0" %]
  config.toml.tpl: |
    [[storage]]
    name = "{% $name %}"
[%- if since "10.7.0" %]
    {{- with .Values.storagePathFormat }}
    path = "{% printf {{ quote . }} $name %}"
    {{- else }}
    path = "/home/git/repositories"
    {{- end }}
[%- else %]
    path = "/home/git/repositories"
[%- end %]
[%- end %]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gitlab.fullname" . }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
spec:
  clusterIP: None
  selector:
    {{- include "gitlab.selector" . | nindent 4 }}
  ports:
    - name: tcp-gitaly
      port: 8075
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "gitlab.fullname" . }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
    {{- with .Values.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  serviceName: {{ include "gitlab.fullname" . }}
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "gitlab.selector" . | nindent 6 }}
  template:
    metadata:
      creationTimestamp: null
      labels:
        {{- include "gitlab.selector" . | nindent 8 }}
    spec:
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: gitaly
          image: {{ printf "%s/gitaly:v%s" .Values.global.image.registry (include "gitlab.version" .) }}
          ports:
            - name: tcp-gitaly
              containerPort: 8075
          volumeMounts:
            - name: config
              mountPath: /etc/gitaly
            - name: repo-data
              mountPath: /home/git/repositories
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
      volumes:
        - name: config
          configMap:
            name: {{ include "gitlab.fullname" . }}
        {{- if not .Values.persistence.enabled }}
        - name: repo-data
          emptyDir: {}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: repo-data
        labels:
          {{- include "gitlab.selector" . | nindent 10 }}
        annotations:
      spec:
        accessModes:
          - {{ .Values.persistence.accessMode }}
        storageClassName: {{ .Values.persistence.storageClass }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  {{- else }}
  volumeClaimTemplates: null
  {{- end }}
{{- end }}
