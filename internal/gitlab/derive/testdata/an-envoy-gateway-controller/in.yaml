apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: prod, namespace: gitlab}
spec:
  version: {type: Static, version: 10.4.1}
  networking:
    envoyGatewayController:
      controllerName: gateway.envoyproxy.io/gatewayclass-controller
      certManager: {issuerRef: {name: letsencrypt, kind: ClusterIssuer, group: cert-manager.io}}
