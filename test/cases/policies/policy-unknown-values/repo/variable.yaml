apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: other}
spec:
  interval: 10m
  chart:
    spec: {chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts, namespace: prod}}
  values:
    alpha:
      tag: "${TAG}"
