existingSecretAdminPassword: harbor-admin # reference
existingSecretAdminPasswordKey: password # reference
existingSecretSecretKey: harbor-encryption # reference
expose:
  tls:
    certSource: secret
    secret:
      secretName: harbor-tls # reference
  ingress:
    className: internal # reference
persistence:
  persistentVolumeClaim:
    registry:
      existingClaim: harbor-images # reference
    jobservice:
      jobLog:
        accessMode: ReadWriteMany
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: harbor-admin, namespace: apps}
spec:
  secretStoreRef: {kind: ClusterSecretStore, name: vault}
  data: [{secretKey: password, remoteRef: {key: app}}]
---
{apiVersion: v1, kind: Secret, metadata: {name: harbor-encryption, namespace: apps}, stringData: {secretKey: example}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: harbor-tls, namespace: apps}
spec: {secretName: harbor-tls, dnsNames: [app.example.com], issuerRef: {kind: ClusterIssuer, name: acme}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: harbor-images, namespace: apps}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
