{{- if or .Values.gitlab.enabled .Values.harbor.enabled }}
# Before the operator goes: it stops the reconcilers and takes their finalizers off, so that instances run on, Harbor stays as it
# is, and namespaces can be deleted later.
apiVersion: batch/v1
kind: Job
metadata:
  name: portcullis-uninstall
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "portcullis.labels" "portcullis-uninstall" | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # One attempt, which ends before Helm stops waiting: a later one would stop an operator that Helm has left installed.
  backoffLimit: 0
  activeDeadlineSeconds: 270
  template:
    {{- include "portcullis.pod" (dict "root" . "name" "portcullis-uninstall" "account" "portcullis-manager") | nindent 4 }}
      restartPolicy: Never
      containers:
        - {{ include "portcullis.container" . | indent 10 | trim }}
          args: [remove-finalizers]
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 256Mi
{{- end }}
