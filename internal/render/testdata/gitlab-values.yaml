# The least a GitLab release needs, in the shape the Operator derives. It renders the chart under test/charts and the
# published charts alike.
installCertmanager: false
certmanager: {install: false}
certmanager-issuer: {email: nobody@example.com}
gitlab-runner: {install: false}
nginx-ingress: {enabled: false}
nginx-ingress-geo: {enabled: false}
haproxy: {install: false}
traefik: {install: false}
prometheus: {install: false}
registry: {enabled: false}
shared-secrets:
  rbac: {create: false}
  serviceAccount: {create: false, name: gitlab-manager}
  securityContext: {runAsUser: "", fsGroup: ""}
postgresql: {install: false}
redis: {install: false}
global:
  hosts: {domain: example.com, gitlab: {name: gitlab.example.com}}
  edition: ee
  psql: {host: pg.example.com, password: {secret: pg, key: password}}
  redis: {host: redis.example.com, auth: {secret: redis, key: password}}
  minio: {enabled: false}
  registry: {enabled: false}
  appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}
  gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
  ingress: {configureCertmanager: false}
gitlab: {toolbox: {backups: {objectStorage: {config: {secret: storage, key: s3cfg}}}}}
