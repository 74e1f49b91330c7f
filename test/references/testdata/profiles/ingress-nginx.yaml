imagePullSecrets:
  - name: registry-login # reference
controller:
  customTemplate:
    configMapName: nginx-template # reference
    configMapKey: nginx.tmpl # reference
  service:
    targetPorts:
      http: http # reference
      https: https # reference
  extraEnvs:
    - name: SETTING
      valueFrom:
        secretKeyRef:
          name: maxmind-license # reference
          key: license # reference
---
{apiVersion: v1, kind: Secret, metadata: {name: registry-login, namespace: apps}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: '{}'}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: nginx-template, namespace: apps}, data: {nginx.tmpl: example}}
---
{apiVersion: v1, kind: Secret, metadata: {name: maxmind-license, namespace: apps}, stringData: {license: example}}
