# Installs the operator with Flux. See docs/operator/install.md.
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata:
  name: portcullis
  namespace: flux-system
spec:
  interval: 1h
  url: oci://registry.example.com/charts/portcullis
  # For a private registry, add a secretRef.
  ref:
    # To upgrade, change this tag. The chart uses the images of its own version.
    tag: 0.0.0-snapshot
  layerSelector:
    mediaType: application/vnd.cncf.helm.chart.content.v1.tar+gzip
    operation: copy
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: portcullis
  namespace: flux-system
spec:
  interval: 1h
  chartRef: {kind: OCIRepository, name: portcullis}
  releaseName: portcullis
  targetNamespace: portcullis-system
  storageNamespace: portcullis-system
  install:
    createNamespace: true
  values:
    gitlab: {enabled: true}
    harbor: {enabled: true}
    image: {registry: registry.example.com}
