apiVersion: v1
kind: ConfigMap
metadata:
  name: c
  labels:
    app: web
    {{- include "labels" . | nindent 4 }}
data:
  size: small
  size: large
