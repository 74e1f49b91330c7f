replicaCount: 1
image:
  name: registry.example.com/web:1.0
  pullPolicy: IfNotPresent
resources:
  limits:
    memory: 512Mi
