imagePullSecrets:
  - name: registry-login # reference
priorityClassName: business-critical # reference
serviceAccount:
  create: false
  name: metrics-reader # reference
tls:
  type: cert-manager
  certManager:
    existingIssuer:
      enabled: true
      name: cluster-ca # reference
---
{apiVersion: v1, kind: Secret, metadata: {name: registry-login, namespace: apps}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: '{}'}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: metrics-reader, namespace: apps}}
---
{apiVersion: cert-manager.io/v1, kind: Issuer, metadata: {name: cluster-ca, namespace: apps}, spec: {selfSigned: {}}}
