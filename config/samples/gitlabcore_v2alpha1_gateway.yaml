# A GitLab instance behind a Gateway that exists. docs/gitlab/networking.md shows that Gateway, with TLS.
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata:
  name: gitlab
spec:
  version:
    type: Patch
    minor: "10.3"
  hostname: gitlab.example.com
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
  objectStorage:
    connectionSecretRef:
      name: gitlab-object-storage
      key: connection
  networking:
    # At most one of gateway, gatewayClass and envoyGatewayController. The other two provision the Gateway and need chart 10.4.0.
    gateway:
      name: gitlab
  chart:
    values:
      gitlab:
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
