# The change-data pipeline of a GitLab instance: PostgreSQL through NATS into ClickHouse. It waits for the GitLabCore it
# names, which needs ClickHouse configured. The publication, the role and the function in PostgreSQL, the NATS server
# with JetStream, GitLab's tables in ClickHouse and the Secrets below have to exist: the Operator makes none of them.
# PostgreSQL needs wal_level = logical, a role with REPLICATION, and then GitLab's Rake task gitlab:siphon:setup.
# docs/gitlab/addons.md has the steps.
apiVersion: apps.gitlab.com/v2alpha1
kind: Siphon
metadata:
  # The first part of the name of every Deployment: at most 31 characters.
  name: events
spec:
  # A GitLabCore of this namespace.
  gitlabRef:
    name: gitlab

  # The chart comes with the Operator, so Static is the only type. versionRef reads the version from a ConfigMap.
  version:
    type: Static
    version: 1.18.0

  # The primary of the database. The database name never changes: the replication slot belongs to it.
  source:
    host: postgresql.example.com
    port: 5432
    database: gitlabhq_production
    user: siphon
    passwordSecretRef:
      name: siphon-postgresql
      key: password
    sslMode: verify-full
    advisoryLockID: 1

  # No user and no password here: an Orbit cannot use a Siphon that sets queue.auth.
  queue:
    url: nats://nats.example.com:4222
    tls:
      secretName: siphon-nats
      caCertKey: ca.crt
      clientCertKey: tls.crt
      clientKeyKey: tls.key

  # The port of ClickHouse's native protocol: 9440 with TLS, 9000 without. The database is the GitLabCore's
  # spec.clickhouse.database.
  sink:
    host: clickhouse.example.com
    port: 9440
    database: gitlab_clickhouse_main_production
    username: siphon
    passwordSecretRef:
      name: siphon-clickhouse
      key: password
    ssl: true

  # The list of replicated tables follows from the GitLab version of the instance.
  tables:
    source: ConfigMap

  chart:
    values:
      resources:
        requests:
          cpu: 250m
          memory: 1Gi
