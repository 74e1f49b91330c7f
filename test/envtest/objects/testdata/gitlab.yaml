certmanager-issuer: {email: admin@example.com}
global:
  psql: {host: postgresql, password: {secret: postgresql, key: password}}
  redis: {host: redis}
  appConfig:
    object_store: {enabled: true, connection: {secret: storage, key: connection}}
