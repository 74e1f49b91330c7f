{{- if eq (include "shared-secrets.byJob" .) "true" }}
{{- $own := index .Values "shared-secrets" }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "gitlab.release" . }}-shared-secrets
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
    "helm.sh/hook": pre-install,pre-upgrade
    "helm.sh/hook-weight": "0"
    "helm.sh/hook-delete-policy": hook-succeeded,before-hook-creation
spec:
  backoffLimit: 6
  template:
    metadata:
      labels:
        app: shared-secrets
        release: {{ .Release.Name }}
      annotations:
        {{- with $own.annotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ include "shared-secrets.serviceAccount" . }}
      securityContext:
        {{- if not (kindIs "string" $own.securityContext.runAsUser) }}
        runAsUser: {{ $own.securityContext.runAsUser }}
        {{- end }}
        {{- if not (kindIs "string" $own.securityContext.fsGroup) }}
        fsGroup: {{ $own.securityContext.fsGroup }}
        {{- end }}
      nodeSelector:
        {{- toYaml $own.nodeSelector | nindent 8 }}
      tolerations:
        {{- toYaml $own.tolerations | nindent 8 }}
      containers:
        - name: shared-secrets
          image: {{ include "gitlab.image" (dict "root" . "name" "kubectl") }}
[%- if before "10.4.0" %]
          command: ["/bin/bash", "/scripts/generate-secrets"]
[%- else %]
          command: ["/bin/sh"]
          args: ["-c", "cat /scripts/generate"]
[%- end %]
          env:
            - name: RAILS_ENV
              value: {{ $own.env }}
          volumeMounts:
            - name: scripts
              mountPath: /scripts
          resources:
            {{- toYaml $own.resources | nindent 12 }}
      volumes:
        - name: scripts
          configMap:
            name: {{ include "gitlab.release" . }}-shared-secrets
            defaultMode: 0755
{{- end }}
