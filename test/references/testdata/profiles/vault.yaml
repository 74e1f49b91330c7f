server:
  enterpriseLicense:
    secretName: vault-license # reference
  extraSecretEnvironmentVars:
    - envName: TOKEN
      secretName: unseal-credentials # reference
      secretKey: token # reference
  service:
    targetPort: 8200 # reference
  dataStorage:
    storageClass: fast-ssd # reference
  ingress:
    enabled: true
    ingressClassName: internal # reference
---
{apiVersion: v1, kind: Secret, metadata: {name: vault-license, namespace: apps}, stringData: {license: example}}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: unseal-credentials, namespace: apps}
spec:
  secretStoreRef: {kind: ClusterSecretStore, name: vault}
  data: [{secretKey: token, remoteRef: {key: app}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: extra, namespace: apps}
spec:
  parentRefs: [{name: public-gateway, namespace: network}]
  rules:
    - backendRefs:
        - name: vault # reference
          port: 8200 # reference
