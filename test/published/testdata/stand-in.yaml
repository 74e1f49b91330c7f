global:
  edition: ce
  time_zone: Europe/Berlin
  hosts:
    domain: example.org
  ingress:
    enabled: true
    class: internal
    tls:
      secretName: site-tls
  gatewayApi:
    installEnvoy: false
    configureCertmanager: false
    enabled: false
  psql:
    host: db.example.org
    port: 5433
    database: code
    username: rails
    password:
      secret: db-login
      key: current
  redis:
    host: cache.example.org
    port: 6380
    auth:
      secret: cache-login
      key: current
  appConfig:
    object_store:
      enabled: true
      connection:
        secret: store-login
        key: rails
  extraEnvTpl: |
    - name: REGION
      value: north
    - name: TIER
      value: gold
gitlab:
  webservice:
    minReplicas: 3
    maxReplicas: 7
  toolbox:
    enabled: false
registry:
  enabled: false
prometheus:
  install: false
installCertmanager: false
