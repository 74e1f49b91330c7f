apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: gitlab, namespace: shop}
spec: {interval: 1h, url: "https://charts.example.com"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: gitlab, namespace: shop}
spec:
  interval: 1h
  chart:
    spec: {chart: gitlab, version: 10.3.0, sourceRef: {kind: HelmRepository, name: gitlab}}
  values:
    registry: {enabled: false}
    global:
      psql: {host: pg.example.com}
