{{- $database := .Values.database | default dict }}
{{- if $database.enabled }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "gitlab.fullname" . | trunc 44 | trimSuffix "-" }}-migrations-{{ include "gitlab.jobSuffix" . }}
  namespace: {{ .Release.Namespace }}
  labels: {app: registry-migrations, release: {{ .Release.Name }}}
spec:
  backoffLimit: {{ dig "migrations" "backoffLimit" 6 $database }}
  template:
    metadata:
      labels: {app: registry-migrations, release: {{ .Release.Name }}}
    spec:
      restartPolicy: OnFailure
      containers:
        - name: registry
          image: {{ printf "%s/registry:v%s" .Values.global.image.registry (include "gitlab.version" .) }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
{{- end }}
