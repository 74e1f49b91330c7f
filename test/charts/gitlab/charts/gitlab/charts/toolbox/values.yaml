enabled: true
replicas: 1
annotations: {}
extraEnv: {}
nodeSelector: {}
backups:
  objectStorage:
    # With s3, the published default, the toolbox starts by copying the file of config.
    backend: null
    config: {}
  openbao:
    database: {}
  cron:
    enabled: [% since "10.4.0" %]
    schedule: "0 1 * * *"
    extraArgs: ""
persistence:
  enabled: true
  size: 1Gi
  storageClass: null
resources:
  requests:
    cpu: 10m
    memory: 16Mi
