apiVersion: v1
kind: Secret
metadata:
  name: web-token
stringData:
  token: {{ .Values.token | default (lookup "v1" "Secret" "web" "database" | dig "data" "token" "") | quote }}
