imagePullSecrets:
  - name: registry-login # reference
configmaps:
  - name: text-collectors # reference
    mountPath: /collectors
secrets:
  - name: web-config # reference
    mountPath: /web
prometheus:
  podMonitor:
    enabled: true
    selectorOverride:
      app.kubernetes.io/name: prometheus-node-exporter # reference
---
{apiVersion: v1, kind: Secret, metadata: {name: registry-login, namespace: apps}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: '{}'}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: text-collectors, namespace: apps}, data: {a.prom: example}}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: web-config, namespace: apps}
spec:
  secretStoreRef: {kind: ClusterSecretStore, name: vault}
  data: [{secretKey: web.yaml, remoteRef: {key: app}}]
