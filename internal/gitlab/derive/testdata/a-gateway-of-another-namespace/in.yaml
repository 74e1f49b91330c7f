apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: prod, namespace: gitlab}
spec:
  version: {type: Static, version: 10.4.1}
  networking: {gateway: {name: edge, namespace: gateways, configureEnvoy: true}}
