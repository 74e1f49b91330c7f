metadata: {name: graph, namespace: team}
spec:
  gitlabRef: {name: gitlab}
  siphonRef: {name: cdc}
  version: {type: Static, version: 4.1.0}
  datalake:
    username: orbit_datalake
    passwordSecretRef: {name: orbit-datalake, key: password}
  graph:
    host: graph.example.com
    database: orbit
    username: orbit_writer
    passwordSecretRef: {name: orbit-graph, key: password}
  jwtSecretRef: {name: gitlab-orbit-jwt, key: secret}
  tls: {secretName: graph-tls}
  chart:
    values:
      analytics: {enabled: true}
      webserver: {enabled: false, replicas: 5}
      dispatcher: null
      indexer: {enabled: false}
      gitlab: {baseUrl: "https://inside.example.org"}
      clickhouse:
        datalake: {httpPort: 8443, ssl: true}
      tls: {existingSecret: of-the-values}
---
gitLabURL: https://gitlab.example.org
streamName: siphon_stream_main_db
siphon:
  spec:
    gitlabRef: {name: gitlab}
    version: {type: Static, version: 1.18.0}
    source: {host: postgresql.example.com, passwordSecretRef: {name: siphon-postgresql, key: password}}
    queue: {url: "nats://nats.example.com:4222"}
    sink:
      host: clickhouse.example.com
      database: gitlab_main
      username: siphon
      passwordSecretRef: {name: siphon-clickhouse, key: password}
