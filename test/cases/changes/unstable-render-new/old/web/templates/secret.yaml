apiVersion: v1
kind: Secret
metadata: {name: web}
data:
  token: {{ "constant" | b64enc }}
