apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata:
  name: gitlab
spec:
  version:
    type: Static
    version: 10.4.1
  postgresql:
    host: postgresql.example.com
    timeout: 30
    passwordSecretRef:
      name: gitlab-postgresql
      key: password
