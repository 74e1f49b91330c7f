apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: gitlab, namespace: shop}
spec:
  interval: 1h
  chart:
    spec: {chart: gitlab, version: 10.3.0, sourceRef: {kind: HelmRepository, name: charts}}
  values:
    global:
      psql: {host: pg.example.com}
      time_zone: Shanghai
    registry:
      enabled: true
      storage: {secret: storage, key: config}
---
apiVersion: v1
kind: Secret
metadata: {name: storage, namespace: shop}
stringData:
  config: "{provider: AWS, aws_secret_access_key: hunter2}"
