version: 1
providers:
  - {kind: Configmap, name: till-config}
