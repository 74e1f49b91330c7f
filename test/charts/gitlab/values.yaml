# Default values of the stand-in chart, version [% .Version %].
global:
  edition: ee
  # Replaces the chart's application version everywhere, the migrations label included.
  gitlabVersion: null
  common:
    labels: {}
  image:
    registry: registry.example.com/gitlab
    pullPolicy: IfNotPresent
  extraEnv: {}
  # A template that yields a list of environment entries; it is evaluated in the scope of each component.
  extraEnvTpl: ""
  hosts:
    domain: example.com
    https: true
    hostSuffix: null
    gitlab:
      name: null
    registry:
      name: null
    kas:
      name: null
    ssh: null
  gitlab:
    license:
      secret: null
      key: license
  psql:
    host: null
    port: 5432
    database: gitlabhq_production
    username: gitlab
    password:
      secret: null
      key: null
  redis:
    host: null
    port: 6379
    auth:
      enabled: true
      secret: null
      key: null
  time_zone: UTC
  railsSecrets: {}
  registry:
    # Rails' side of the registry. Its pods follow registry.enabled.
    enabled: true
    host: null
    api:
      host: null
  gitaly:
    internal:
      names: [default]
    external: []
[%- if before "10.4.0" %]
  kas:
    enabled: true
  pages:
    enabled: false
    objectStore:
      enabled: true
    localStore:
      enabled: false
  praefect:
    enabled: false
    psql: {}
    dbSecret: {}
[%- end %]
  shell:
    port: 22
    hostKeys: {}
  certificates:
    customCAs: []
  ingress:
    enabled: [% before "10.0.0" %]
    configureCertmanager: [% before "10.0.0" %]
    provider: nginx
    class: null
    annotations: {}
    tls: {}
[%- if before "10.0.0" %]
  minio:
    enabled: true
[%- end %]
  gatewayApi:
    enabled: [% since "10.0.0" %]
    installEnvoy: [% since "10.0.0" %]
    # Follows installEnvoy while it is null. It has no effect before 10.4.
    configureEnvoy: null
    configureCertmanager: [% since "10.0.0" %]
    httpToHttpsRedirect: true
    gatewayRef:
      name: null
      namespace: null
  clickhouse:
    enabled: false
    main:
      url: null
      database: null
      username: null
      password:
        secret: null
        key: null
  openbao:
    enabled: false
    host: null
    psql:
      host: null
      port: 5432
      database: openbao
      username: openbao
      password:
        secret: null
        key: null
  appConfig:
    contentSecurityPolicy:
      enabled: false
    # Printed bare, a number of this size shows which decoder read the values.
    maxRequestsPerDay: 1000000
[%- if before "10.5.0" %]
    defaultTheme: 1
[%- end %]
[%- if since "10.5.0" %]
    sessionExpireMinutes: 10080
[%- end %]
    object_store:
      enabled: false
      connection: {}
    artifacts:
      enabled: true
      bucket: gitlab-artifacts
      connection: {}
    lfs:
      enabled: true
      bucket: gitlab-lfs
      connection: {}
    uploads:
      enabled: true
      bucket: gitlab-uploads
      connection: {}
    packages:
      enabled: true
      bucket: gitlab-packages
      connection: {}
[%- if since "10.4.0" %]
    orbit:
      enabled: false
      grpcEndpoint: null
      jwtSecret:
        secret: null
        key: secret
[%- end %]
    # Replaced by orbit.
    knowledgeGraph:
      enabled: false
      grpcEndpoint: null

gatewayApiResources:
  gateway:
    annotations: {}
    labels: {}
    # The names are filled in by the template.
    listeners:
      gitlab-web:
        port: 443
        protocol: HTTPS
      gitlab-ssh:
        port: 22
        protocol: TCP
  class:
    name: gitlab-gw
    controllerName: gateway.envoyproxy.io/gitlab-gatewayclass-controller
[%- if since "10.4.0" %]
    # Follows global.gatewayApi.configureEnvoy while it is null.
    enabled: null
  envoy:
    proxy:
      replicas: 1
      # For people, never part of the object.
      comment: "The data plane of the managed Gateway."
    clientTrafficPolicy:
      enabled: true
      connectionBufferLimit: 1000000
[%- end %]

shared-secrets:
  enabled: true
  # job or controller
  provider: job
  env: production
[%- if since "10.5.0" %]
  # The certificates a release serves with while nobody supplies others.
  selfsign:
    enabled: true
    keyAlgorithm: rsa
    keySize: 4096
[%- end %]
  rbac:
    create: true
  serviceAccount:
    create: true
    name: null
  securityContext:
    runAsUser: 65534
    fsGroup: 65534
  annotations: {}
  nodeSelector: {}
  tolerations: []
  resources:
    requests:
      cpu: 10m
      memory: 16Mi

welcome:
  enabled: [% since "10.4.0" %]

registry:
  enabled: true

installCertmanager: true
certmanager:
  installCRDs: true
certmanager-issuer:
  email: null

prometheus:
  install: true
[%- if before "10.0.0" %]

postgresql:
  install: true
redis:
  install: true
[%- end %]

gitlab-runner:
  install: true

nginx-ingress:
  enabled: false
nginx-ingress-geo:
  enabled: false
  controller:
    electionID: ingress-controller-leader-geo
haproxy:
  install: false
traefik:
  install: false

openbao:
  install: false
[%- if since "10.5.0" %]
  # The GitLabSecrets declares the unseal key.
  staticUnseal: false
[%- end %]

envoy-gateway: {}

gitlab:
  toolbox:
    replicas: 1

# Objects that are rendered as they are written.
extraResources: []
