enabled: true
annotations: {}
nodeSelector: {}
replicas: null
sshDaemon: gitlab-sshd
motd: ""
gatewayRoute:
  # Follows global.gatewayApi.enabled while it is null.
  enabled: null
  apiVersion: gateway.networking.k8s.io/v1
service:
  type: ClusterIP
  internalPort: 2222
resources:
  requests:
    cpu: 10m
    memory: 16Mi
