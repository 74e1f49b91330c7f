# A GitLab instance whose version and part of whose values another team owns, in ConfigMaps beside it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: platform-versions
data:
  # A fixed version gets no security patches. Write the newest patch here, and keep it current.
  chartVersion: 10.3.0
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: gitlab-values
  labels:
    # Without this label the object is not read.
    operator.gitlab.com/config-source: "true"
data:
  values.yaml: |
    global:
      hosts:
        https: true
---
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata:
  name: gitlab
spec:
  version:
    type: Static
    versionRef:
      kind: ConfigMap
      name: platform-versions
      key: chartVersion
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
  chart:
    # Merged in order, a later entry over an earlier one; all of them under values, as Helm merges value files. A Secret is
    # read only with the annotation operator.gitlab.com/config-source: "true".
    valuesFrom:
    - kind: ConfigMap
      name: gitlab-values
    # - kind: Secret
    #   name: gitlab-secret-values
    #   valuesKey: smtp.yaml
    #   optional: true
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
        webservice:
          minReplicas: 3
      # The bundled Prometheus needs a ClusterRole, which the operator does not apply.
      prometheus:
        install: false
