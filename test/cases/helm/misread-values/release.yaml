apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: web}
spec:
  interval: 5m
  chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: fleet}}}
  values:
    tag: 1.0
    build: 20240101
    enabled: "False"
    printed: "false"
    exact: 4.1
    cpu: 0.50
    converted: 30000000
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: fleet, namespace: web}
spec: {interval: 5m, url: "https://git.example.com/team/fleet.git"}
