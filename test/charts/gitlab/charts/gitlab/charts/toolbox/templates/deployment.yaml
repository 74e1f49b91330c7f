apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
    {{- with .Values.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  strategy:
    type: Recreate
    rollingUpdate: null
  selector:
    matchLabels:
      {{- include "gitlab.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "gitlab.selector" . | nindent 8 }}
      annotations:
        # Rolls the pod whenever the Secret is rendered with another token.
        checksum/token: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum }}
    spec:
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- include "toolbox.initContainers" . | nindent 6 }}
      containers:
        - name: toolbox
          image: {{ include "gitlab.image" (dict "root" . "name" "toolbox") }}
          {{- with include "toolbox.setup" . }}
          args: ["/bin/bash", "-c", "{{ . }}[% if since "10.4.0" %]sleep inf[% else %]while sleep 3600; do :; done[% end %]"]
          {{- else }}
          args: ["sleep", "infinity"]
          {{- end }}
          env:
            {{- include "gitlab.env" . | nindent 12 }}
            - name: BACKUP_BUCKET_NAME
              value: {{ (.Values.global.appConfig.backups).bucket | default "gitlab-backups" | quote }}
          volumeMounts:
            - name: init-secrets
              mountPath: /etc/gitlab/secrets
              readOnly: true
            {{- include "toolbox.mounts" . | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
      volumes:
        {{- include "gitlab.secretsVolume" . | nindent 8 }}
        {{- include "toolbox.volumes" . | nindent 8 }}
