apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: prod, namespace: gitlab}
spec:
  version: {type: Static, version: 10.4.1}
  hostname: gitlab.example.com
  postgresql: {host: db.example.com, passwordSecretRef: {name: gitlab-postgres, key: password}}
  chart:
    valuesFrom:
      - {kind: ConfigMap, name: platform}
      - {kind: ConfigMap, name: not-there, optional: true}
      - {kind: Secret, name: mail}
    values:
      installCertmanager: true
      registry: {enabled: true}
      global:
        hosts: {domain: other.example.com}
        psql: {password: {secret: own-secret, key: password}, port: 6432, main: null}
        time_zone: UTC
      gitlab: {webservice: {tolerations: [{key: dedicated, operator: Exists}]}}
---
references:
  - kind: ConfigMap
    name: platform
    key: values.yaml
    tree: {global: {time_zone: Berlin, edition: ce}, gitlab: {webservice: {minReplicas: 2, tolerations: []}}}
  - {kind: ConfigMap, name: not-there, key: values.yaml, missing: true, tree: {contributes: nothing}}
  - kind: Secret
    name: mail
    key: values.yaml
    sensitive: true
    tree: {global: {smtp: {user_name: never-printed}}, haproxy: never-printed}
