apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: prod}
spec:
  interval: 10m
  chart:
    spec: {chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}
  values:
    alpha:
      tag: latest
  valuesFrom: [{kind: Secret, name: elsewhere}]
