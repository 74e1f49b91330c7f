apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: gitlab-prod
  namespace: shop
spec:
  interval: 1h
  chart:
    spec:
      chart: gitlab
      version: 10.3.0
      sourceRef: {kind: HelmRepository, name: charts}
  values:
    global:
      psql: {host: pg.example.com}
