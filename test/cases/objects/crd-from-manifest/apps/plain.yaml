apiVersion: typed.example.com/v1
kind: Monitor
metadata: {name: plain, namespace: web}
spec: {}
