# A GitLab instance in its plainest form. It points at no infrastructure: apply it as it is, and the Operator names the
# Secrets below that do not exist yet, renders the chart, and waits for the pods, which need a real database to start.
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata:
  # The name of the chart release and the prefix of every object: at most 53 characters.
  name: gitlab
spec:
  # The chart version. Patch takes each patch of a minor as it is released. Write a later minor here at any time, and the instance goes
  # there minor by minor. One below the version that ran is refused. Type Static with `version` stays on one version.
  version:
    type: Patch
    minor: "10.3"

  # Where GitLab is served. The sibling hosts follow from it: registry.example.com, kas.example.com.
  hostname: gitlab.example.com

  # ee runs the Free feature set until a license activates more; it is also what an absent edition means.
  edition: ee

  # The chart bundles neither PostgreSQL nor Redis. Port, database and user keep the chart's defaults.
  postgresql:
    host: postgresql.example.com
    passwordSecretRef:
      name: gitlab-postgresql
      key: password
  redis:
    host: redis.example.com
    passwordSecretRef:
      name: gitlab-redis
      key: password

  # One Secret key with endpoint, region and credentials, in the connection format of the chart.
  objectStorage:
    connectionSecretRef:
      name: gitlab-object-storage
      key: connection

  # spec.networking is left out, so the Gateway API is off and the values say how GitLab is reached.
  chart:
    values:
      global:
        hosts:
          ssh: ssh.example.com
        # From chart 10 on, nothing serves the hostname without this or spec.networking.
        ingress:
          enabled: true
          class: nginx
          tls:
            secretName: gitlab-tls
      gitlab:
        # An Ingress does not carry SSH. Point global.hosts.ssh to this load balancer.
        gitlab-shell:
          service:
            type: LoadBalancer
        toolbox:
          backups:
            # The settings of s3cmd. Charts 10.0 to 10.2 refuse values without them.
            objectStorage:
              config:
                secret: gitlab-object-storage
                key: s3cfg
      # The bundled Prometheus needs a ClusterRole, which the operator does not apply.
      prometheus:
        install: false
