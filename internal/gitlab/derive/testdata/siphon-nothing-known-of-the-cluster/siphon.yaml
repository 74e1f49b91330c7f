metadata: {name: cdc}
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
  tables: {source: ImageVolume}
---
{}
