apiVersion: test.portcullis.dev/v1alpha1
kind: PolicyTest
policies: [replicas.yaml]
namespaceLabels: {tier: production}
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
  - name: two replicas pass
    change: {spec: {chart: {values: {gitlab: {webservice: {minReplicas: 2}}}}}}
  - name: one replica is refused at its field
    change: {spec: {chart: {values: {gitlab: {webservice: {minReplicas: 1}}}}}}
    violations:
      - field: spec.chart.values.gitlab.webservice.minReplicas
        message: at least two webservice replicas
        action: Deny
---
apiVersion: test.portcullis.dev/v1alpha1
kind: PolicyTest
policies: [replicas.yaml]
namespaceLabels: {tier: test}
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
    chart: {values: {gitlab: {webservice: {minReplicas: 1}}}}
cases:
  - name: one replica is enough outside of production
