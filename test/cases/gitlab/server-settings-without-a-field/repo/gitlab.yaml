apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: gitlab}
spec:
  version: {type: Static, version: 10.3.0}
  hostname: gitlab.example.com
  postgresql: {host: postgresql.example.com, port: 6432, passwordSecretRef: {name: database, key: password}}
  redis: {host: redis.example.com}
  objectStorage: {connectionSecretRef: {name: store, key: connection}}
