# The objects that docs/gitlab/run.md asks for before a GitLabCore, with one pod for PostgreSQL, Redis and S3.
apiVersion: v1
kind: ServiceAccount
metadata: {name: gitlab-manager}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: gitlab-manager}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [get, list, create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: gitlab-manager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: gitlab-manager}
subjects:
  - {kind: ServiceAccount, name: gitlab-manager}
---
apiVersion: v1
kind: Secret
metadata: {name: servers}
stringData: {password: password-for-a-test}
---
apiVersion: v1
kind: Secret
metadata: {name: ingress-tls}
stringData: {tls.crt: unused, tls.key: unused}
---
apiVersion: v1
kind: Secret
metadata: {name: buckets}
stringData:
  connection: |
    provider: AWS
    region: us-east-1
    aws_access_key_id: gitlab
    aws_secret_access_key: password-for-a-test
    endpoint: http://servers:9000
    path_style: true
  s3cfg: |
    [default]
    access_key = gitlab
    secret_key = password-for-a-test
    bucket_location = us-east-1
    host_base = servers:9000
    host_bucket = servers:9000
    use_https = False
---
apiVersion: v1
kind: Service
metadata: {name: servers}
spec:
  selector: {app: servers}
  ports:
    - {name: postgresql, port: 5432}
    - {name: redis, port: 6379}
    - {name: s3, port: 9000}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: servers}
spec:
  selector:
    matchLabels: {app: servers}
  template:
    metadata:
      labels: {app: servers}
    spec:
      containers:
        - name: servers
          image: registry.example.com/servers:stand-in
          args: [servers]
          env:
            - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: servers, key: password}}}
            - {name: REDISCLI_AUTH, valueFrom: {secretKeyRef: {name: servers, key: password}}}
            - {name: S3_SECRET_KEY, valueFrom: {secretKeyRef: {name: servers, key: password}}}
          resources:
            requests: {cpu: 50m, ephemeral-storage: 10Mi}
          startupProbe: {tcpSocket: {port: 5432}, periodSeconds: 2, failureThreshold: 300}
