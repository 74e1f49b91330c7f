# An Orbit with one mistake: it turns on the dashboards.
apiVersion: apps.gitlab.com/v2alpha1
kind: Orbit
metadata:
  name: orbit
  namespace: gitlab
spec:
  version: {type: Static, version: 4.1.0}
  gitlabRef: {name: gitlab}
  siphonRef: {name: siphon}
  datalake:
    username: orbit
    passwordSecretRef: {name: orbit-clickhouse, key: datalake}
  graph:
    host: clickhouse.example.com
    database: graph
    username: orbit_writer
    passwordSecretRef: {name: orbit-clickhouse, key: graph}
  jwtSecretRef: {name: orbit-jwt, key: jwt}
  tls: {secretName: orbit-tls}
  chart:
    values:
      dashboards: {enabled: true}
