apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: prod}
spec:
  interval: 10m
  chart:
    spec: {chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}
  values:
    replicas: 1
    container:
      name: main
      image: other.example.org/web:v1
      securityContext:
        privileged: true
        capabilities:
          drop: [NET_RAW]
      ports:
        - containerPort: 80
          hostPort: 8080
      env:
        - name: DB_PASSWORD
          value: correct-horse
      resources:
        requests:
          cpu: 0
    hosts:
      - secure.example.com
      - plain.example.com
