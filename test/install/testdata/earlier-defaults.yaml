# The defaults of the last chart without ports, volumes, probes and security contexts.
gitlab:
  enabled: false
  definitions: true
harbor:
  enabled: false
  definitions: true
releases:
  enabled: false
  chartHosts: []
  replicas: 2
  args: []
  resources: {}
image:
  registry: ghcr.io/portcullis-operator
  name: ""
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []
manager:
  replicas: 2
  renderWorkers: 2
  args: []
  resources: {}
webhooks:
  replicas: 2
  renderWorkers: 2
  args: []
  resources: {}
  configMaps: false
env: []
chartKeys: portcullis-chart-keys
watchNamespaces: []
releaseServiceAccount: ""
aggregateRoles:
  view: false
  edit: false
certManager:
  enabled: false
  issuerRef: {}
pods:
  labels: {}
  annotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
priorityClass:
  create: true
  name: ""
flowSchemas:
  create: true
networkPolicy:
  create: true
  apiServer: []
  metrics:
    - namespaceSelector:
        matchLabels:
          metrics: enabled
monitoring:
  secure:
    enabled: false
    certificateSecret: ""
  serviceMonitor:
    create: false
    labels: {}
  alerts:
    create: false
    labels: {}
  dashboard:
    create: false
    labels:
      grafana_dashboard: "1"
