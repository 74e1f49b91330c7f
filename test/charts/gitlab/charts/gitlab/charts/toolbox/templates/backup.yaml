{{- if .Values.persistence.enabled }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "gitlab.fullname" . }}-tmp
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  accessModes: ["ReadWriteOnce"]
  storageClassName: {{ .Values.persistence.storageClass }}
  resources:
    requests:
      storage: {{ .Values.persistence.size }}
{{- end }}
{{- if .Values.backups.cron.enabled }}
---
apiVersion: {{ include "gitlab.apiVersion" (dict "root" . "first" "batch/v1" "second" "batch/v1beta1") }}
kind: CronJob
metadata:
  name: {{ include "gitlab.fullname" . }}-backup
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.backups.cron.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        metadata:
          labels:
            app: toolbox-backup
            release: {{ .Release.Name }}
        spec:
          restartPolicy: OnFailure
          {{- include "toolbox.initContainers" . | nindent 10 }}
          containers:
            - name: backup
              image: {{ include "gitlab.image" (dict "root" . "name" "toolbox") }}
              args: ["/bin/bash", "-c", "{{ include "toolbox.setup" . }}backup-utility {{ .Values.backups.cron.extraArgs }}"]
              volumeMounts:
                - name: tmp
                  mountPath: /srv/gitlab/tmp
                {{- include "toolbox.mounts" . | nindent 16 }}
              resources:
                {{- toYaml .Values.resources | nindent 16 }}
          volumes:
            - name: tmp
              {{- if .Values.persistence.enabled }}
              persistentVolumeClaim:
                claimName: {{ include "gitlab.fullname" . }}-tmp
              {{- else }}
              emptyDir: {}
              {{- end }}
            {{- include "toolbox.volumes" . | nindent 12 }}
{{- end }}
