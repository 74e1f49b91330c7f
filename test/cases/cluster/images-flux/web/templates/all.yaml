apiVersion: example.com/v1
kind: Cart
metadata: {name: {{ .Values.stage }}}
---
apiVersion: v1
kind: Pod
metadata:
  name: migrate
  annotations: {helm.sh/hook: pre-install}
spec:
  initContainers: [{name: wait, image: busybox}]
  containers:
    - name: migrate
      image: registry.example.com/web:1
      args: [{{ .Values.password }}]
      envFrom: [{secretRef: {name: {{ .Values.existingSecret }}}}]
