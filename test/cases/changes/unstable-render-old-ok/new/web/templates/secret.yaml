apiVersion: v1
kind: Secret
metadata: {name: web}
data:
  token: {{ randAlphaNum 16 | b64enc }}
