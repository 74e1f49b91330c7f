global:
  railsSecrets:
    secret: gitlab-rails-secret
  hosts: {domain: example.com}
  psql:
    host: postgresql.example.com
    password: {secret: gitlab-postgresql, key: password}
  redis:
    host: redis.example.com
    auth: {secret: gitlab-redis, key: password}
  appConfig:
    object_store:
      enabled: true
      connection: {secret: gitlab-object-storage, key: connection}
certmanager-issuer: {email: admin@example.com}
registry:
  storage: {secret: gitlab-object-storage, key: registry}
gitlab:
  toolbox:
    backups:
      objectStorage:
        config: {secret: gitlab-object-storage, key: s3cfg}
