apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: setting, namespace: apps}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: apps}
spec:
  containers: [{name: web, image: registry.example.com/web:1, envFrom: [{configMapRef: {name: settings}}]}]
