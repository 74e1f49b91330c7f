account: shop-runner # reference
database:
  secret: shop-database # reference
  key: password # reference
targetPort: http # reference
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: shop-runner, namespace: apps}}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: shop-database, namespace: apps}
spec:
  secretStoreRef: {kind: ClusterSecretStore, name: vault}
  data: [{secretKey: password, remoteRef: {key: app}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: extra, namespace: apps}
spec:
  parentRefs: [{name: public-gateway, namespace: network}]
  rules:
    - backendRefs:
        - name: shop-web # reference
          port: 80 # reference
