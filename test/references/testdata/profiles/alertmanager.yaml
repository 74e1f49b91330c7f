imagePullSecrets:
  - name: registry-login # reference
extraEnv:
  - name: SETTING
    valueFrom:
      secretKeyRef:
        name: slack-webhook # reference
        key: address # reference
persistence:
  storageClass: fast-ssd # reference
ingress:
  enabled: true
  className: internal # reference
  tls:
    - hosts: [app.example.com]
      secretName: alerts-tls # reference
---
{apiVersion: v1, kind: Secret, metadata: {name: registry-login, namespace: apps}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: '{}'}}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: slack-webhook, namespace: apps}
spec:
  secretStoreRef: {kind: ClusterSecretStore, name: vault}
  data: [{secretKey: address, remoteRef: {key: app}}]
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: alerts-tls, namespace: apps}
spec: {secretName: alerts-tls, dnsNames: [app.example.com], issuerRef: {kind: ClusterIssuer, name: acme}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: extra, namespace: apps}
spec:
  parentRefs: [{name: public-gateway, namespace: network}]
  rules:
    - backendRefs:
        - name: alertmanager # reference
          port: 9093 # reference
