metadata: {name: cdc, namespace: team}
spec:
  gitlabRef: {name: gitlab}
  version: {type: Static, version: 1.18.0}
  source:
    host: postgresql.example.com
    port: 5433
    database: gitlab
    user: replicator
    passwordSecretRef: {name: siphon-postgresql, key: pg}
    sslMode: verify-full
    advisoryLockID: 7
  queue:
    url: nats://nats.example.com:4222
    auth:
      usernameSecretRef: {name: siphon-nats, key: user}
      passwordSecretRef: {name: siphon-nats, key: password}
    tls: {secretName: siphon-nats-tls, caCertKey: authority.pem, clientCertKey: client.pem, clientKeyKey: client-key.pem}
  sink:
    host: clickhouse.example.com
    port: 9440
    database: gitlab_main
    username: siphon
    passwordSecretRef: {name: siphon-clickhouse, key: ch}
    ssl: true
  tables:
    source: ImageVolume
    image: mirror.example.com/gitlab/siphon-tables:v19.2.1-ee
    pullSecretRef: {name: mirror}
---
gitLabVersion: 19.2.1
podMonitors: true
