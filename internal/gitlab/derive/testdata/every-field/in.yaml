apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: prod, namespace: gitlab}
spec:
  version: {type: Static, version: 10.4.1}
  hostname: gitlab.example.com
  edition: ce
  license: {secretRef: {name: gitlab-license, key: license}}
  postgresql: {host: db.example.com, passwordSecretRef: {name: gitlab-postgres, key: password}}
  redis: {host: redis.example.com, passwordSecretRef: {name: gitlab-redis, key: password}}
  objectStorage: {connectionSecretRef: {name: gitlab-storage, key: connection}}
  openbao:
    postgresql:
      host: bao-db.example.com
      port: 5433
      database: bao
      username: baouser
      passwordSecretRef: {name: openbao-postgres, key: password}
    serviceAccount: {name: openbao}
  clickhouse:
    url: https://clickhouse.example.com:8443
    database: gitlab
    username: gitlab
    passwordSecretRef: {name: gitlab-clickhouse, key: password}
  orbitRef: {name: orbit}
---
orbit: {grpcEndpoint: "tls://orbit.example.com:50054", jwtSecretName: orbit-jwt, jwtSecretKey: jwt}
