# A small instance, of which several fit on two cores.
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata:
  name: gitlab
spec:
  version: {type: Static, version: VERSION}
  hostname: gitlab.NAMESPACE.example.com
  postgresql:
    host: servers.NAMESPACE.svc.cluster.local
    passwordSecretRef: {name: servers, key: password}
  redis:
    host: servers.NAMESPACE.svc.cluster.local
    passwordSecretRef: {name: servers, key: password}
  objectStorage:
    connectionSecretRef: {name: buckets, key: connection}
  onSecretChange: Restart
  upgrade:
    backup: {enabled: true}
  chart:
    values:
      global:
        ingress: {enabled: true, class: nginx, tls: {secretName: ingress-tls}}
        kas: {enabled: false}
      prometheus: {install: false}
      gitlab:
        gitlab-exporter: {enabled: false}
        gitlab-shell: {enabled: false}
        gitaly:
          init: &init
            resources: &small
              requests: {cpu: 10m, memory: 10Mi}
          resources: *small
          statefulset:
            startupProbe: {timeoutSeconds: 20, failureThreshold: 300}
            livenessProbe: &patient {timeoutSeconds: 20}
            readinessProbe: *patient
        migrations:
          init: *init
          resources: *small
          # By default, a Job that fails retries for ten minutes.
          backoffLimit: 1
        sidekiq:
          init: *init
          resources: &limited
            requests: {cpu: 10m, memory: 10Mi, ephemeral-storage: 1Mi}
            limits: {memory: 100Mi, ephemeral-storage: 20Mi}
          maxReplicas: 1
          readinessProbe: *patient
        toolbox:
          init: *init
          resources: *limited
          backups:
            objectStorage:
              config: {secret: buckets, key: s3cfg}
        webservice:
          init: *init
          resources: *small
          minReplicas: 1
          maxReplicas: 1
          deployment:
            readinessProbe: *patient
          workhorse:
            resources: *small
            readinessProbe: *patient
