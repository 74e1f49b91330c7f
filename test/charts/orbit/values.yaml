# Default values of the stand-in chart, version [% .Version %]. It has no schema: what is wrong shows when it renders.
image:
  repository: registry.example.com/orbit
  # The application version of the chart while it is empty.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

serviceAccount:
  create: true
  name: ""
  annotations: {}

# The Secret of each credential and the key in it. Every workload that runs needs those it mounts.
secrets:
  gitlabJwtVerifyingKey: {secretName: "", key: gitlab-jwt-verifying-key}
  gitlabJwtSigningKey: {secretName: "", key: gitlab-jwt-signing-key}
  datalakePassword: {secretName: "", key: datalake-password}
  graphPassword: {secretName: "", key: graph-password}
  graphReadPassword: {secretName: "", key: graph-read-password}
  quotaApiToken: {secretName: "", key: quota-api-token}

webserver:
  enabled: true
  replicas: 3
  logLevel: info
  service:
    type: ClusterIP
    httpPort: 8080
    grpcPort: 50054
    annotations: {}
  pdb: {enabled: true, minAvailable: 60%, maxUnavailable: ""}
  resources:
    requests: {cpu: 10m, memory: 16Mi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# It creates the graph's tables, and the indexer waits for it.
dispatcher:
  enabled: false
  logLevel: info
  resources:
    requests: {cpu: 10m, memory: 16Mi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# What stands beside pools is the default of each pool.
indexer:
  enabled: true
  replicas: 2
  logLevel: info
  resources:
    requests: {cpu: 10m, memory: 16Mi}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  pdb: {enabled: true, minAvailable: "", maxUnavailable: 25%}
  keda:
    enabled: false
    minReplicaCount: 1
    maxReplicaCount: 8
    trigger: {path: /queue-depth, valueLocation: pending, targetValue: "100"}
  pools:
    sdlc:
      modules: [sdlc, namespace_deletion]
    code:
      modules: [code]

clickhouse:
  datalake: {host: "", httpPort: 8123, database: "", user: default, ssl: false}
  graph: {host: "", httpPort: 8123, database: "", user: default, readUser: "", ssl: false}

nats:
  url: ""
  consumerName: orbit-indexer
  tls:
    enabled: false
    existingSecret: ""
    keys: {caCert: ca.crt, clientCert: tls.crt, clientKey: tls.key}

gitlab:
  baseUrl: ""
  resolveHost: ""

tls:
  enabled: false
  existingSecret: ""

engine:
  max_concurrent_workers: 16
schedule:
  tasks:
    global: {cron: "0 */1 * * * *"}
    # The stream of NATS that the dispatcher and the indexers are told of.
    siphon: {events_stream_name: siphon_stream_main_db}
# Passed through as they are.
features: {}

# Product analytics.
analytics:
  enabled: true
  collector_url: https://snowplow.example.com
  deployment: {type: self_managed, environment: production}
billing:
  enabled: false
  collector_url: ""
  quota: {enabled: false, customers_dot_url: ""}

metrics:
  prometheus:
    enabled: false
    port: 9394
    podTargetLabels: []
alerts:
  enabled: false
  additionalLabels: {}

# Creates the users of ClickHouse with the administrator's password.
clickhouseSetup:
  enabled: false
  adminSecret: {secretName: "", key: admin-password}
# Creates ConfigMaps that no release tracks.
dashboards:
  enabled: false
  folder: Orbit
# Reads the workloads of every namespace it is told of.
healthCheck:
  enabled: false
  replicas: 1
  port: 4201
  targets: []

extraResources: []

podLabels: {}
podAnnotations: {}
deploymentAnnotations: {}
nameOverride: ""
fullnameOverride: ""
