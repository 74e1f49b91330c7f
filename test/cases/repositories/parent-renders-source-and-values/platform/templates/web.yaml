apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: {{ .Release.Name }}
spec: {interval: 1h, url: "https://git.example.com/team/fleet.git", ref: {branch: main}}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: web-values
data:
  overlays: {{ toYaml .Values.web | quote }}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: web
spec:
  interval: 1h
  chart: {spec: {chart: charts/web, sourceRef: {kind: GitRepository, name: {{ .Release.Name }}}}}
  valuesFrom: [{kind: ConfigMap, name: web-values, valuesKey: overlays}]
