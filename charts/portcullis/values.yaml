# Settings of the operator. docs/operator/install.md explains those that most clusters need.

# The GitLab kinds: GitLabCore, GitLabSecrets, Siphon and Orbit.
gitlab:
  # Selects the image that has them, and installs their webhooks, CRDs and roles.
  enabled: false
  # false leaves the CRDs to you. Installed CRDs stay when the chart is uninstalled.
  definitions: true

# The Harbor kinds, which every image has: projects, robot accounts, quotas and the rest of a registry's configuration.
harbor:
  # Installs their CRDs and the role that reconciles them.
  enabled: false
  # As for GitLab.
  definitions: true

# HelmReleases of Flux and Applications of Argo CD are checked when they are applied. docs/operator/admission.md has the namespace label that rejects them.
releases:
  enabled: false
  # Hosts that their charts are downloaded from, such as ghcr.io. The archives of an index may lie on another host.
  chartHosts: []
  # The rest is as for webhooks.
  replicas: 2
  args: []
  resources: {}
  ports:
    webhook: 9443
    metrics: 8080
    probes: 8081
  hostNetwork: false
  dnsPolicy: ""
  volumes: []
  volumeMounts: []
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}

image:
  # Where the images are. A mirror needs portcullis, or portcullis-gitlab where gitlab.enabled is true.
  registry: ghcr.io/portcullis-operator
  # Another name for the image.
  name: ""
  # Empty: the version of this chart.
  tag: ""
  # Such as sha256:0123...; wins over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of pull Secrets in the namespace of the operator.
  pullSecrets: []

# The pods that reconcile. One works, the others wait to take over.
manager:
  replicas: 2
  # How many charts are rendered at once. The memory limit follows: 400Mi, and 768Mi for each.
  renderWorkers: 2
  # Further flags; docs/reference/cli.md#manager lists them.
  args: []
  # Wins over the requests and limits that the chart sets.
  resources: {}
  ports:
    metrics: 8080
    probes: 8081
  # Runs the pods in the network of their nodes, where the ports must be free.
  hostNetwork: false
  # Empty: ClusterFirst, or ClusterFirstWithHostNet with hostNetwork.
  dnsPolicy: ""
  # For these pods alone, beside pods.volumes and pods.volumeMounts.
  volumes: []
  volumeMounts: []
  # Timings such as timeoutSeconds and failureThreshold. There is a startup probe only where it has one.
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}

# The pods that answer the API server when a resource is written. Most values are as for the manager.
webhooks:
  replicas: 2
  renderWorkers: 2
  args: []
  resources: {}
  # The API server must reach the port webhook. docs/operator/install.md#managed-clusters has the values for GKE and EKS.
  ports:
    webhook: 9443
    metrics: 8080
    probes: 8081
  hostNetwork: false
  dnsPolicy: ""
  volumes: []
  volumeMounts: []
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}
  # Also check the GitLab versions in ConfigMaps that GitLabCores read.
  configMaps: false
  # Admit a dry run whose check ran out of time, with a warning that Flux does not show. Otherwise it is refused with "try again".
  admitUncheckedDryRuns: false

# Environment variables of all pods; docs/reference/cli.md#manager lists those of the operator.
env: []

# The ConfigMap with the public keys that sign GitLab's charts, in its key "keyring". It replaces GitLab's key, which the image bundles.
chartKeys: portcullis-chart-keys

# Namespaces to watch. Empty: all. With the Harbor kinds, each of them must exist first.
watchNamespaces: []

# A ServiceAccount of each release's namespace that its objects are applied as. Empty: the operator's own.
releaseServiceAccount: ""

# Adds the enabled kinds of a namespace to Kubernetes' built-in roles. edit includes view, and admin includes edit.
aggregateRoles:
  # Who has the role view may read them.
  view: false
  # Who has the role edit or admin may write them. In a namespace that a ClusterHarborConnection allows, that creates Harbor projects.
  edit: false

# By default the operator keeps the certificate of its webhooks itself.
certManager:
  # cert-manager issues it, and injects its CA.
  enabled: false
  # An Issuer or ClusterIssuer with a CA, as {kind: ..., name: ...}. Empty: one of this chart.
  issuerRef: {}

# Settings of all pods.
pods:
  labels: {}
  annotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # Merged over the chart's own, which meet the restricted profile of Pod Security.
  securityContext: {}
  containerSecurityContext: {}
  # For the pods of every Deployment, such as a private CA: docs/operator/configure.md#a-private-ca.
  volumes: []
  volumeMounts: []

priorityClass:
  # Schedules the operator before other pods, without evicting any.
  create: true
  # Of a PriorityClass that exists, where none is created.
  name: ""

# Requests of the webhooks and of the leader election do not queue behind those of other ServiceAccounts at the API server.
flowSchemas:
  create: true

networkPolicy:
  create: true
  # Where the requests of the API server come from, as a list of peers. Empty: anywhere; docs/operator/hardening.md has examples.
  apiServer: []
  # Who may read the metrics.
  metrics:
    - namespaceSelector:
        matchLabels:
          metrics: enabled

# These need the Prometheus Operator's CRDs, except the dashboard, which is a ConfigMap.
monitoring:
  # Serves the metrics over TLS, and only to accounts that may get /metrics, such as through the ClusterRole portcullis-metrics-reader.
  secure:
    enabled: false
    # A Secret with tls.crt, tls.key and ca.crt for portcullis-metrics.NAMESPACE.svc. Empty means a self-signed certificate.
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
