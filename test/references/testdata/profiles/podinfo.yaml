extraEnvs:
  - name: SETTING
    valueFrom:
      configMapKeyRef:
        name: podinfo-settings # reference
        key: message # reference
tls:
  enabled: true
  secretName: podinfo-tls # reference
httpRoute:
  enabled: true
  parentRefs:
    - name: public-gateway # reference
      namespace: network # reference
      sectionName: websecure # reference
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: podinfo-settings, namespace: apps}, data: {message: example}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: podinfo-tls, namespace: apps}
spec: {secretName: podinfo-tls, dnsNames: [app.example.com], issuerRef: {kind: ClusterIssuer, name: acme}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: extra, namespace: apps}
spec:
  parentRefs: [{name: public-gateway, namespace: network}]
  rules:
    - backendRefs:
        - name: podinfo # reference
          port: 9898 # reference
