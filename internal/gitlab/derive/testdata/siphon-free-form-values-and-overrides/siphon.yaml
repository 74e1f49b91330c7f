metadata: {name: cdc, namespace: team}
spec:
  gitlabRef: {name: gitlab}
  version: {type: Static, version: 1.18.0}
  source:
    host: postgresql.example.com
    passwordSecretRef: {name: siphon-postgresql, key: password}
  queue:
    url: nats://nats.example.com:4222
    tls: {secretName: siphon-nats-tls}
  sink:
    host: clickhouse.example.com
    database: gitlab_main
    username: siphon
    passwordSecretRef: {name: siphon-clickhouse, key: password}
  tables: {source: ImageVolume}
  chart:
    values:
      configMode: bundled
      image: {tag: 0.0.130-beta}
      siphonConnectionConfigMap: {create: false}
      waitForMigrations: {enabled: true}
      siphonLayoutConfigMap:
        content: {max_parallel_workers: 9}
      deployments:
        cdc-siphon-producer-main:
          replicas: 2
          split: {role: consumer}
        cdc-siphon-producer-ci:
          enabled: true
          split: {role: producer}
---
gitLabVersion: 19.2.1
