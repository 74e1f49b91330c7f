imagePullSecrets:
  - name: registry-login # reference
serviceAccount:
  create: false
  name: state-reader # reference
volumes:
  - name: extra
    configMap:
      name: custom-resources # reference
volumeMounts: [{name: extra, mountPath: /extra}]
prometheus:
  monitor:
    enabled: true
    selectorOverride:
      app.kubernetes.io/name: kube-state-metrics # reference
---
{apiVersion: v1, kind: Secret, metadata: {name: registry-login, namespace: apps}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: '{}'}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: state-reader, namespace: apps}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: custom-resources, namespace: apps}, data: {config.yaml: example}}
