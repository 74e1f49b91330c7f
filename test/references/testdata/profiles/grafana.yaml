admin:
  existingSecret: grafana-admin # reference
  userKey: username # reference
  passwordKey: password # reference
envFromSecret: grafana-oauth # reference
persistence:
  enabled: true
  existingClaim: grafana-data # reference
dashboardsConfigMaps:
  default: team-dashboards # reference
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: grafana-admin, namespace: apps}
spec:
  secretStoreRef: {kind: ClusterSecretStore, name: vault}
  data: [{secretKey: username, remoteRef: {key: app}}, {secretKey: password, remoteRef: {key: app}}]
---
{apiVersion: v1, kind: Secret, metadata: {name: grafana-oauth, namespace: apps}, stringData: {CLIENT_ID: example}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: grafana-data, namespace: apps}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: team-dashboards, namespace: apps}, data: {a.json: example}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: extra, namespace: apps}
spec:
  parentRefs: [{name: public-gateway, namespace: network}]
  rules:
    - backendRefs:
        - name: grafana # reference
          port: 80 # reference
