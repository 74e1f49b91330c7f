metadata: {name: cdc, namespace: team}
spec:
  gitlabRef: {name: gitlab}
  version: {type: Static, version: 1.18.0}
  source:
    host: postgresql.example.com
    passwordSecretRef: {name: siphon-postgresql, key: password}
  queue: {url: "nats://nats.example.com:4222"}
  sink:
    host: clickhouse.example.com
    database: gitlab_main
    username: siphon
    passwordSecretRef: {name: siphon-clickhouse, key: password}
---
gitLabVersion: 19.2.1
