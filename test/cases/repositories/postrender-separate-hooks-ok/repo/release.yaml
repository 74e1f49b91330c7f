apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: web
  namespace: web
spec:
  interval: 1h
  chart:
    spec:
      chart: web
      version: 1.0.0
      sourceRef: {kind: HelmRepository, name: web}
  values:
    replicas: 2
  postRenderStrategy: separate
  postRenderers:
  - kustomize:
      patches:
      - target: {kind: ConfigMap}
        patch: |
          - op: replace
            path: /data/port
            value: "8080"
