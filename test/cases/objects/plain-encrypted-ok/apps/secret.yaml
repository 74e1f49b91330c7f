apiVersion: v1
kind: Secret
metadata: {name: a, namespace: web}
data:
  token: ENC[AES256_GCM,data:AAAA,type:str]
sops: {version: 3.9.0}
