# Values that the published charts read and the recipes set, and that the stand-in lacks.
global:
  nodeSelector: {}
  monitoring: {enabled: false}
  image: {pullSecrets: []}
  enterpriseImages:
    migrations: {repository: ""}
    sidekiq: {repository: ""}
    toolbox: {repository: ""}
    webservice: {repository: ""}
    workhorse: {repository: ""}
  certificates: {image: {repository: ""}}
  gitlabBase: {image: {repository: ""}}
  kubectl: {image: {repository: ""}}
  redis: {scheme: redis}
  registry: {bucket: registry}
  pages: {enabled: false, host: "", objectStore: {bucket: gitlab-pages}}
  openbao: {psql: {sslMode: ""}}
  appConfig:
    omniauth: {enabled: false, allowSingleSignOn: [], blockAutoCreatedUsers: true, providers: []}
    ldap: {servers: {}}
openbao: {extraVolumes: "", extraVolumeMounts: ""}
gitlab:
  # The published charts have no Role for webservice.
  webservice: {rbac: {create: false}}
  sidekiq: {minReplicas: 1, maxReplicas: 10, metrics: {podMonitor: {enabled: false}}}
  gitaly: {image: {repository: ""}, metrics: {serviceMonitor: {enabled: false}}}
  gitlab-exporter: {image: {repository: ""}}
  gitlab-shell: {image: {repository: ""}}
  kas: {image: {repository: ""}}
  gitlab-pages: {ingress: {tls: {secretName: ""}}}
  toolbox:
    backups:
      cron:
        timeZone: ""
        concurrencyPolicy: Replace
        activeDeadlineSeconds: 0
        restartPolicy: OnFailure
        backoffLimit: 6
        successfulJobsHistoryLimit: 3
        failedJobsHistoryLimit: 1
        persistence: {enabled: false, useGenericEphemeralVolume: false, size: 10Gi}
