apiVersion: test.portcullis.dev/v1alpha1
kind: PolicyTest
policies: [passwords.yaml]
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
  - name: a setting in an environment variable passes
    change: {spec: {chart: {values: {global: {extraEnv: {MAIL_RELAY: mail.example.com}}}}}}
  - name: a password in an environment variable is refused
    change: {spec: {chart: {values: {global: {extraEnv: {SMTP_PASSWORD: changeme}}}}}}
    violations:
      - message: come from Secrets
        action: Deny
