# Hooks nobody who only runs pre-install hooks may run: four events at once, an event nobody knows, a weight that is no number.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}-rules
  namespace: {{ .Release.Namespace }}
  annotations:
    "helm.sh/hook": post-install,post-upgrade,post-rollback,test-success
    "helm.sh/hook-weight": "five"
data:
  rules: none
[%- if since "10.4.0" %]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "gitlab.fullname" . }}-cleanup
  namespace: {{ .Release.Namespace }}
  annotations:
    "helm.sh/hook": Pre-Delete
    "helm.sh/hook-delete-policy": hook-failed,hook-succeeded
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: cleanup
          image: quay.example.com/prometheus/prometheus:v3.6.0
          args: ["--version"]
[%- end %]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}-stray
  namespace: {{ .Release.Namespace }}
  annotations:
    "helm.sh/hook": before-install
data:
  rules: none
