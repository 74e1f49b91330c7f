apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: gitlab
  namespace: shop
spec:
  interval: 1h
  chart:
    spec:
      chart: gitlab
      version: 10.0.2
      sourceRef: {kind: HelmRepository, name: charts}
  values:
    global:
      psql: {host: pg.example.com}
      redis: {host: gitlab-redis-master}
