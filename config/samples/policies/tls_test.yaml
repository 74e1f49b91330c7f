apiVersion: test.portcullis.dev/v1alpha1
kind: PolicyTest
policies: [tls.yaml]
resource:
  apiVersion: apps.gitlab.com/v2alpha1
  kind: GitLabCore
  metadata: {name: gitlab}
  spec:
    version: {type: Static, version: 10.3.0}
    hostname: gitlab.example.com
    postgresql: {host: postgresql.example.com, passwordSecretRef: {name: gitlab-postgresql, key: password}}
    redis: {host: redis.example.com, passwordSecretRef: {name: gitlab-redis, key: password}}
    objectStorage: {connectionSecretRef: {name: gitlab-object-storage, key: connection}}
cases:
  - name: the default of the chart passes
  - name: plain HTTP is refused
    change: {spec: {chart: {values: {global: {hosts: {https: false}}}}}}
    violations:
      - field: spec.chart.values.global.hosts.https
        message: must be served with TLS
        action: Deny
