# Each resource leaves out every field that has a stored default.
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab}
spec:
  version: {type: Static, version: 10.4.1}
  hostname: gitlab.example.com
  postgresql: {host: postgresql, passwordSecretRef: {name: db, key: password}}
  redis: {host: redis, passwordSecretRef: {name: db, key: password}}
  objectStorage: {connectionSecretRef: {name: db, key: connection}}
  networking: {gatewayClass: {name: envoy, certManager: {issuerRef: {name: acme}}}}
  upgrade: {window: {schedule: "0 2 * * SAT", duration: 4h}}
---
apiVersion: apps.gitlab.com/v2alpha1
kind: Siphon
metadata: {name: events}
spec:
  gitlabRef: {name: gitlab}
  version: {type: Static, version: 1.18.0}
  source: {host: postgresql, passwordSecretRef: {name: db, key: password}}
  queue: {url: "nats://nats:4222", tls: {secretName: nats}}
  sink: {host: clickhouse, database: gitlab, username: siphon, passwordSecretRef: {name: db, key: password}}
---
apiVersion: apps.gitlab.com/v2alpha1
kind: Orbit
metadata: {name: graph}
spec:
  gitlabRef: {name: gitlab}
  siphonRef: {name: events}
  version: {type: Static, version: 4.1.0}
  datalake: {username: datalake, passwordSecretRef: {name: db, key: password}}
  graph: {host: clickhouse, database: graph, username: writer, passwordSecretRef: {name: db, key: password}}
  jwtSecretRef: {name: jwt, key: key}
