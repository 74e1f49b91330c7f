apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: gitlab, namespace: shop}
spec:
  suspend: false
  interval: 1h
  releaseName: instance
  chart:
    spec:
      chart: gitlab
      version: 9.11.4
      sourceRef: {kind: HelmRepository, name: charts}
  valuesFrom:
    - {kind: ConfigMap, name: values}
  values:
    installCertmanager: false
    nginx-ingress: {enabled: false}
    gitlab-runner: {install: false}
    prometheus: {install: false}
    registry: {enabled: false}
    global:
      hosts: {domain: example.com}
      psql: {host: postgresql, password: {secret: servers, key: password}}
      redis: {host: redis, auth: {secret: servers, key: password}}
      appConfig: {object_store: {enabled: true, connection: {secret: servers, key: connection}}}
