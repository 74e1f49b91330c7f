apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: web}
spec:
  interval: 5m
  chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: fleet}}}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: fleet, namespace: web}
spec: {interval: 5m, url: "https://git.example.com/team/fleet.git"}
