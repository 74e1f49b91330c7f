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
---
{}
