# Values of a production GitLab, as long as real ones. The benchmark and the count of renders use them.
global:
  edition: ee
  time_zone: Europe/Berlin
  priorityClassName: business-critical
  common:
    labels:
      example.org/team: platform
  hosts:
    domain: example.org
    https: true
    ssh: ssh.example.org
    gitlab:
      name: code.example.org
    registry:
      name: images.example.org
    kas:
      name: agents.example.org
  ingress:
    enabled: true
    class: internal
    configureCertmanager: false
    annotations:
      example.org/zone: office
    tls:
      enabled: true
      secretName: site-tls
  gatewayApi:
    enabled: false
    installEnvoy: false
    configureCertmanager: false
  railsSecrets:
    secret: code-rails-keys
  initialRootPassword:
    secret: code-root
    key: password
  psql:
    host: db.example.org
    port: 5433
    database: code
    username: rails
    connectTimeout: 7
    keepalives: 1
    keepalivesIdle: 30
    preparedStatements: false
    password:
      secret: db-login
      key: current
  redis:
    host: cache.example.org
    port: 6380
    scheme: rediss
    auth:
      enabled: true
      secret: cache-login
      key: current
  gitaly:
    authToken:
      secret: gitaly-login
      key: token
  shell:
    port: 2222
    authToken:
      secret: shell-login
      key: token
    hostKeys:
      secret: ssh-host-keys
  email:
    from: code@example.org
    display_name: Code
    reply_to: help@example.org
    subject_suffix: Code
  smtp:
    enabled: true
    address: mail.example.org
    port: 587
    domain: example.org
    authentication: login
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
  extraEnv:
    HTTPS_PROXY: http://proxy.example.org:3128
    NO_PROXY: .example.org,.svc,localhost
  appConfig:
    enableUsagePing: false
    enableSeatLink: false
    enableImpersonation: false
    usernameChangingEnabled: false
    webhookTimeout: 20
    initialDefaults:
      signupEnabled: false
    defaultProjectsFeatures:
      issues: true
      mergeRequests: true
      wiki: false
      snippets: false
      builds: true
    object_store:
      enabled: true
      proxy_download: true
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
    externalDiffs:
      enabled: true
      bucket: code-diffs
    terraformState:
      enabled: true
      bucket: code-terraform
    ciSecureFiles:
      enabled: true
      bucket: code-secure-files
    dependencyProxy:
      enabled: true
      bucket: code-dependencies
    backups:
      bucket: code-backups
      tmpBucket: code-tmp
    omniauth:
      enabled: true
      blockAutoCreatedUsers: false
      autoLinkLdapUser: true
      allowSingleSignOn:
        - openid_connect
      syncProfileAttributes:
        - email
        - name
      providers:
        - secret: company-login
          key: oidc
    ldap:
      servers:
        main:
          label: Directory
          host: directory.example.org
          port: 636
          uid: uid
          encryption: simple_tls
          base: ou=people,dc=example,dc=org
          bind_dn: cn=code,dc=example,dc=org
          password:
            secret: directory-login
            key: current
gitlab:
  webservice:
    minReplicas: 3
    maxReplicas: 7
    workerProcesses: 4
    puma:
      threads:
        min: 2
        max: 6
    ingress:
      proxyBodySize: 1g
      proxyReadTimeout: 900
      tls:
        secretName: code-tls
    nodeSelector:
      example.org/pool: web
    tolerations:
      - key: example.org/pool
        operator: Equal
        value: web
        effect: NoSchedule
    deployment:
      readinessProbe:
        periodSeconds: 10
        failureThreshold: 4
    resources:
      requests:
        cpu: 2
        memory: 5Gi
      limits:
        memory: 7Gi
    workhorse:
      logFormat: json
      resources:
        requests:
          cpu: 200m
          memory: 200Mi
        limits:
          memory: 1Gi
    extraVolumes: |
      - name: branding
        configMap:
          name: company-branding
      - name: audit
        secret:
          secretName: "audit-client"
    extraVolumeMounts: |
      - name: branding
        mountPath: /branding
        readOnly: true
      - name: audit
        mountPath: /audit
        readOnly: true
    extraContainers: |
      - name: logs
        image: images.example.org/tools/logs:2.4.0
        envFrom:
          - secretRef: {name: log-shipper}
        resources:
          requests:
            cpu: 10m
            memory: 32Mi
  sidekiq:
    concurrency: 12
    minReplicas: 2
    maxReplicas: 6
    timeout: 25
    nodeSelector:
      example.org/pool: jobs
    tolerations:
      - key: example.org/pool
        operator: Equal
        value: jobs
        effect: NoSchedule
    resources:
      requests:
        cpu: 1
        memory: 2Gi
      limits:
        memory: 4Gi
    extraInitContainers: |
      - name: wait
        image: images.example.org/tools/wait:1.0.0
        args:
          - db.example.org
    extraVolumes: |
      - name: hooks
        configMap:
          name: file-hooks
          defaultMode: 0555
    extraVolumeMounts: |
      - name: hooks
        mountPath: /srv/gitlab/file_hooks
        readOnly: true
  gitaly:
    nodeSelector:
      example.org/pool: storage
    tolerations:
      - key: example.org/pool
        operator: Equal
        value: storage
        effect: NoSchedule
    persistence:
      size: 200Gi
      storageClass: fast
    logging:
      level: warn
      format: json
    resources:
      requests:
        cpu: 2
        memory: 8Gi
      limits:
        memory: 8Gi
    extraVolumes: |
      - name: hooks
        configMap:
          name: server-hooks
          defaultMode: 0555
    extraVolumeMounts: |
      - name: hooks
        mountPath: /home/git/custom_hooks
        readOnly: true
  gitlab-shell:
    minReplicas: 2
    maxReplicas: 4
    sshDaemon: gitlab-sshd
    service:
      type: LoadBalancer
      externalTrafficPolicy: Local
      annotations:
        example.org/address-pool: office
    resources:
      requests:
        cpu: 100m
        memory: 64Mi
      limits:
        memory: 256Mi
  kas:
    minReplicas: 2
    maxReplicas: 3
    ingress:
      tls:
        secretName: agents-tls
    resources:
      requests:
        cpu: 100m
        memory: 128Mi
      limits:
        memory: 512Mi
  gitlab-exporter:
    resources:
      requests:
        cpu: 50m
        memory: 128Mi
      limits:
        memory: 256Mi
  migrations:
    activeDeadlineSeconds: 7200
    resources:
      requests:
        cpu: 500m
        memory: 2Gi
  toolbox:
    nodeSelector:
      example.org/pool: jobs
    resources:
      requests:
        cpu: 100m
        memory: 512Mi
    persistence:
      enabled: true
      size: 400Gi
      storageClass: bulk
    backups:
      cron:
        enabled: true
        schedule: 0 21 * * *
        concurrencyPolicy: Forbid
        extraArgs: --maximum-backups 14
        successfulJobsHistoryLimit: 2
        failedJobsHistoryLimit: 2
        persistence:
          enabled: true
          size: 400Gi
          storageClass: bulk
        resources:
          requests:
            cpu: 500m
            memory: 1Gi
      objectStorage:
        backend: s3
        config:
          secret: store-login
          key: s3cfg
registry:
  storage:
    secret: image-store
    key: driver
  hpa:
    minReplicas: 2
    maxReplicas: 5
  ingress:
    proxyReadTimeout: 1200
    tls:
      secretName: images-tls
  log:
    level: warn
  resources:
    requests:
      cpu: 200m
      memory: 256Mi
    limits:
      memory: 1Gi
gitlab-runner:
  install: true
  concurrent: 20
  checkInterval: 5
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
  runners:
    secret: runner-login
    config: |
      [[runners]]
        [runners.kubernetes]
          image = "images.example.org/tools/build:3.1.0"
          cpu_request = "500m"
          memory_request = "1Gi"
          memory_limit = "4Gi"
          poll_timeout = 600
        [runners.kubernetes.node_selector]
          "example.org/pool" = "builds"
installCertmanager: false
nginx-ingress:
  enabled: false
prometheus:
  install: false
