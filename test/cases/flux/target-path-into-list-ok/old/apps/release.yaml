apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
data: {issuer: real}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: shop}
spec:
  interval: 10m
  chart: {spec: {chart: ./charts/web, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}
  values:
    env: [{name: mode, value: oidc}, {name: issuer, value: placeholder}]
