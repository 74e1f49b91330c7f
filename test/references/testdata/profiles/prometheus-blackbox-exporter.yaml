configExistingSecretName: probe-modules # reference
extraEnvFrom:
  - configMapRef:
      name: probe-proxy # reference
extraSecretMounts:
  - name: ca
    mountPath: /ca
    readOnly: true
    defaultMode: 420
    secretName: company-ca # reference
ingress:
  enabled: true
  className: internal # reference
---
{apiVersion: v1, kind: Secret, metadata: {name: probe-modules, namespace: apps}, stringData: {blackbox.yaml: example}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: probe-proxy, namespace: apps}, data: {HTTP_PROXY: example}}
---
{apiVersion: v1, kind: Secret, metadata: {name: company-ca, namespace: apps}, stringData: {ca.crt: example}}
