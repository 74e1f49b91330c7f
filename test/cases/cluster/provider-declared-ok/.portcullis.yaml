version: 1
providers:
  - {kind: ConfigMap, name: "till-*", namespace: shop}
