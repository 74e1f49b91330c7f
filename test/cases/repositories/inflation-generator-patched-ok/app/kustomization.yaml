generators:
  - web.yaml
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web-web}
      spec: {replicas: 2}
