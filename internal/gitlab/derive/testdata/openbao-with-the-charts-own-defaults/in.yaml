apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: prod, namespace: gitlab}
spec:
  version: {type: Static, version: 10.4.1}
  openbao:
    postgresql: {host: db.example.com, passwordSecretRef: {name: openbao-postgres, key: password}}
    serviceAccount: {name: openbao}
