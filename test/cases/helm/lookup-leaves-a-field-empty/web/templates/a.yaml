apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: ExternalName
  externalName: {{ dig "data" "host" "" (lookup "v1" "ConfigMap" "web" "db") | quote }}
