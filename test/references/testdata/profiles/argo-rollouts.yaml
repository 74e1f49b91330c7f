imagePullSecrets:
  - name: registry-login # reference
serviceAccount:
  create: false
  name: rollouts-controller # reference
controller:
  extraEnv:
    - name: SETTING
      valueFrom:
        configMapKeyRef:
          name: proxy-settings # reference
          key: https-proxy # reference
dashboard:
  enabled: true
  httproute:
    enabled: true
    parentRefs:
      - name: public-gateway # reference
        namespace: network # reference
        sectionName: websecure # reference
---
{apiVersion: v1, kind: Secret, metadata: {name: registry-login, namespace: apps}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: '{}'}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: rollouts-controller, namespace: apps}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: proxy-settings, namespace: apps}, data: {https-proxy: example}}
