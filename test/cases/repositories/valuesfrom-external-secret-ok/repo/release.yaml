apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: web}
spec:
  interval: 5m
  chart:
    spec:
      chart: ./charts/web
      sourceRef: {kind: GitRepository, name: src}
  valuesFrom:
    - {kind: Secret, name: web-values}
