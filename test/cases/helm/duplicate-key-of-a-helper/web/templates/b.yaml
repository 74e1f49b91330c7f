apiVersion: v1
kind: ConfigMap
metadata:
  name: b
  labels:
    app: web
    {{- include "labels" . | nindent 4 }}
