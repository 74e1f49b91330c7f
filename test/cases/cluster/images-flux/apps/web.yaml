apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web}
spec:
  interval: 10m
  targetNamespace: web
  install: {createNamespace: true}
  commonMetadata: {annotations: {owner: shop}}
  chart:
    spec:
      chart: ./web
      sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}
  values: {stage: "${STAGE}", password: hunter2-hunter2, existingSecret: database}
  postRenderers:
    - kustomize:
        images: [{name: registry.example.com/web, newTag: "2"}]
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: cache}
spec:
  interval: 10m
  chart:
    spec:
      chart: cache
      version: 1.0.0
      sourceRef: {kind: HelmRepository, name: charts}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts}
spec: {interval: 1h, url: "https://charts.example.com"}
---
apiVersion: v1
kind: Secret
metadata: {name: database}
data: {uri: aHVudGVyMw==}
stringData: {user: hunter4}
---
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: database}
spec: {imageName: "registry.example.com/postgresql:17"}
