apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  labels:
    app: web
    {{- include "labels" . | nindent 4 }}
