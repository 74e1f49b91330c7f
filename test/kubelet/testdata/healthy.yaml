# A merge patch that fits examples/gitlab.yaml to namespace.yaml and to one node.
# Probes and memory requests stay as the chart has them, because the real images need them.
spec:
  version: {minor: "MINOR"}
  postgresql: &servers
    host: servers.NAMESPACE.svc.cluster.local
    passwordSecretRef: {name: servers}
  redis: *servers
  objectStorage:
    connectionSecretRef: {name: buckets}
  upgrade:
    backup: {enabled: true}
  chart:
    values:
      global:
        ingress:
          tls: {secretName: ingress-tls}
        smtp:
          password: {secret: servers}
      gitlab:
        gitlab-shell: &single {minReplicas: 1, maxReplicas: 1}
        kas: *single
        # With the chart's CPU requests, the new pods of an upgrade would not fit beside the old pods on four cores.
        sidekiq: &small
          minReplicas: 1
          maxReplicas: 1
          resources:
            requests: {cpu: 200m}
        webservice: *small
        toolbox:
          backups:
            objectStorage:
              config: {secret: buckets}
