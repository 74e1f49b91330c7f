apiVersion: test.portcullis.dev/v1alpha1
kind: PolicyTest
policies: [object-storage.yaml]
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
  - name: the connection in the structured field is enough
  - name: a connection for each kind of files is refused
    change:
      spec:
        objectStorage: null
        chart:
          values:
            global:
              appConfig:
                artifacts: {connection: {secret: artifacts, key: connection}}
                lfs: {connection: {secret: lfs, key: connection}}
                uploads: {connection: {secret: uploads, key: connection}}
                packages: {connection: {secret: packages, key: connection}}
    violations:
      - field: spec.chart.values.global.appConfig.object_store.enabled
        message: set spec.objectStorage
        action: Deny
