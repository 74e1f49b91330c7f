# A release with three mistakes: portcullis validate --charts examples/charts examples/flux
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: example, namespace: apps}
spec:
  interval: 1h
  url: https://charts.example.com
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: apps}
spec:
  interval: 10m
  chart:
    spec:
      chart: web
      version: 1.0.0
      sourceRef: {kind: HelmRepository, name: example}
  values:
    replicaCuont: 3
    image:
      pullPolicy: always
    resources:
      requests:
        memory: 1Gi
