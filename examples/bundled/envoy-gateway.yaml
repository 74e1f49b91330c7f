# Takes over the Envoy Gateway that GitLab's chart bundled. See docs/gitlab/from-helm.md.
nameOverride: envoy-gateway
fullnameOverride: gitlab-envoy-gateway
config:
  envoyGateway:
    extensionApis: {enableEnvoyPatchPolicy: true}  # only with chart 9
    gateway:
      controllerName: gateway.envoyproxy.io/gitlab-gatewayclass-controller
