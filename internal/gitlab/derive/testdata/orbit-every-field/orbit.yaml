metadata: {name: graph, namespace: team}
spec:
  gitlabRef: {name: gitlab}
  siphonRef: {name: cdc}
  version: {type: Static, version: 4.1.0}
  datalake:
    username: orbit_datalake
    passwordSecretRef: {name: orbit-datalake, key: lake}
  graph:
    host: graph.example.com
    port: 8443
    ssl: true
    database: orbit
    username: orbit_writer
    passwordSecretRef: {name: orbit-graph, key: writer}
    readUsername: orbit_reader
    readPasswordSecretRef: {name: orbit-graph-reader, key: reader}
  jwtSecretRef: {name: gitlab-orbit-jwt, key: secret}
  tls: {secretName: graph-tls}
---
gitLabURL: https://gitlab.example.org
streamName: another_stream
podMonitors: true
prometheusRules: true
siphon:
  spec:
    gitlabRef: {name: gitlab}
    version: {type: Static, version: 1.18.0}
    source: {host: postgresql.example.com, passwordSecretRef: {name: siphon-postgresql, key: password}}
    queue:
      url: nats://nats.example.com:4222
      tls: {secretName: siphon-nats-tls, clientKeyKey: client-key.pem}
    sink:
      host: clickhouse.example.com
      port: 9440
      ssl: true
      database: gitlab_main
      username: siphon
      passwordSecretRef: {name: siphon-clickhouse, key: password}
