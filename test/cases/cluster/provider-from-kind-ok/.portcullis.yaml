version: 1
providers:
  - {from: Deployment, kind: ConfigMap, name: "{metadata.name}-config"}
