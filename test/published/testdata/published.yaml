global:
  edition: ce
  time_zone: Europe/Berlin
  hosts:
    domain: example.org
    ssh: ssh.example.org
    gitlab:
      name: code.example.org
  ingress:
    enabled: true
    class: internal
    tls:
      secretName: site-tls
  gatewayApi:
    enabled: false
    installEnvoy: false
    configureCertmanager: false
  psql:
    host: db.example.org
    port: 5433
    database: code
    username: rails
    connectTimeout: 7
    preparedStatements: true
    password:
      secret: db-login
      key: current
  redis:
    host: cache.example.org
    port: 6380
    scheme: rediss
    auth:
      secret: cache-login
      key: current
  email:
    from: code@example.org
    display_name: Code
  smtp:
    enabled: true
    address: mail.example.org
    port: 587
    user_name: code
    starttls_auto: true
    password:
      secret: mail-login
      key: current
  registry:
    bucket: code-images
  certificates:
    customCAs:
      - secret: company-ca
  appConfig:
    enableUsagePing: false
    initialDefaults:
      signupEnabled: false
    object_store:
      enabled: true
      connection:
        secret: store-login
        key: rails
    artifacts:
      bucket: code-artifacts
    lfs:
      bucket: code-lfs
    uploads:
      bucket: code-uploads
    packages:
      bucket: code-packages
    backups:
      bucket: code-backups
      tmpBucket: code-tmp
    omniauth:
      enabled: true
      blockAutoCreatedUsers: false
      providers:
        - secret: company-login
          key: oidc
gitlab:
  webservice:
    minReplicas: 3
    maxReplicas: 7
    workerProcesses: 4
    resources:
      requests:
        memory: 4Gi
    extraVolumes: |
      - name: branding
        configMap:
          name: branding
    extraVolumeMounts: |
      - name: branding
        mountPath: /branding
        readOnly: true
  sidekiq:
    concurrency: 12
    extraInitContainers: |
      - name: wait
        image: registry.example.org/wait:1.0
        args:
          - db.example.org
  gitaly:
    persistence:
      size: 200Gi
      storageClass: fast
  gitlab-shell:
    service:
      type: LoadBalancer
  toolbox:
    backups:
      cron:
        enabled: true
        schedule: 0 21 * * *
      objectStorage:
        config:
          secret: store-login
          key: s3cfg
registry:
  storage:
    secret: image-store
    key: driver
installCertmanager: false
prometheus:
  install: false
gitlab-runner:
  install: false
