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
      containers:
        - name: toolbox
          image: {{ include "gitlab.image" (dict "root" . "name" "toolbox") }}
          {{- if and (eq (toString .Values.backups.objectStorage.backend) "s3") [% since "10.0.0" %] }}
          args: ["/bin/bash", "-c", "cp /etc/gitlab/.s3cfg $HOME/.s3cfg && while sleep 3600; do :; done"]
          {{- else }}
          args: ["sleep", "infinity"]
          {{- end }}
          env:
            {{- include "gitlab.env" . | nindent 12 }}
          volumeMounts:
            - name: init-secrets
              mountPath: /etc/gitlab/secrets
              readOnly: true
            {{- if and .Values.backups.objectStorage.backend .Values.backups.objectStorage.config.secret }}
            - {name: backups, mountPath: /etc/gitlab/.s3cfg, subPath: .s3cfg}
            {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
      volumes:
        {{- include "gitlab.secretsVolume" . | nindent 8 }}
        {{- with .Values.backups.objectStorage.config.secret }}
        - name: backups
          secret:
            secretName: {{ . }}
            optional: true
            items:
              - {key: {{ $.Values.backups.objectStorage.config.key | default "config" }}, path: .s3cfg}
        {{- end }}
