{{- if eq (include "shared-secrets.byJob" .) "true" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.release" . }}-shared-secrets
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
    "helm.sh/hook": pre-install,pre-upgrade
    "helm.sh/hook-weight": "-3"
    "helm.sh/hook-delete-policy": before-hook-creation
data:
  generate-secrets: |
    env={{ index .Values "shared-secrets" "env" | default "production" }}
[%- if before "10.4.0" %]
    generate() { kubectl get secret "$1" || kubectl create secret generic "$1" --from-literal="$2=$RANDOM"; }
    generate {{ include "gitlab.railsSecret" . }} secrets.yml
    {{- if .Values.global.praefect.enabled }}
    generate {{ .Release.Name }}-praefect-dbsecret secret
    {{- end }}
[%- if before "10.0.0" %]
    {{- if not .Values.global.psql.host }}
    generate {{ include "gitlab.psql.secret" . }} postgresql-password
    {{- end }}
    {{- if not .Values.global.redis.host }}
    generate {{ .Release.Name }}-redis-secret secret
    {{- end }}
[%- end %]
[%- end %]
  generate: |
    # The Secrets the real chart's Job would make for release {{ .Release.Name }}:
    {{ include "gitlab.release" . }}-rails-secret
    {{ include "gitlab.release" . }}-gitaly-secret
    {{ include "gitlab.release" . }}-gitlab-shell-secret
{{- end }}
