apiVersion: apps/v1
kind: Deployment
metadata: {name: alpha}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: alpha}}
  template:
    metadata: {labels: {app: alpha}}
    spec:
      containers: [{{ toJson .Values.container }}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: alpha}
spec:
  tls: [{hosts: [secure.example.com]}]
  rules:
    {{- range .Values.hosts }}
    - host: {{ . }}
    {{- end }}
