configMode: "split"  # Operator override: Operator override
deployments.cdc-siphon-consumer-clickhouse.configMode: "split"  # Operator override: Operator override
deployments.cdc-siphon-consumer-clickhouse.enabled: true  # derived: operator default
deployments.cdc-siphon-consumer-clickhouse.envFromSecrets: [{"name":"SIPHON_DB_PASSWORD","secretKey":"password","secretName":"siphon-postgr… (174 characters)  # derived: spec
deployments.cdc-siphon-consumer-clickhouse.split.role: "consumer"  # Operator override: Operator override
deployments.cdc-siphon-consumer-clickhouse.split.tablesImage: "registry.gitlab.com/gitlab-org/gitlab/gitlab-siphon-tables:v19.2.1-ee"  # derived: operator default
deployments.cdc-siphon-producer-main.configMode: "split"  # Operator override: Operator override
deployments.cdc-siphon-producer-main.enabled: true  # derived: operator default
deployments.cdc-siphon-producer-main.envFromSecrets: [{"name":"SIPHON_DB_PASSWORD","secretKey":"password","secretName":"siphon-postgr… (174 characters)  # derived: spec
deployments.cdc-siphon-producer-main.split.role: "producer"  # Operator override: Operator override
deployments.cdc-siphon-producer-main.split.tablesImage: "registry.gitlab.com/gitlab-org/gitlab/gitlab-siphon-tables:v19.2.1-ee"  # derived: operator default
deployments.cdc-siphon-reconciler-clickhouse.configMode: "split"  # Operator override: Operator override
deployments.cdc-siphon-reconciler-clickhouse.enabled: true  # derived: operator default
deployments.cdc-siphon-reconciler-clickhouse.envFromSecrets: [{"name":"SIPHON_DB_PASSWORD","secretKey":"password","secretName":"siphon-postgr… (174 characters)  # derived: spec
deployments.cdc-siphon-reconciler-clickhouse.split.role: "reconciler"  # Operator override: Operator override
deployments.cdc-siphon-reconciler-clickhouse.split.tablesImage: "registry.gitlab.com/gitlab-org/gitlab/gitlab-siphon-tables:v19.2.1-ee"  # derived: operator default
deployments.example-postgres-producer.enabled: false  # derived: operator default
global.gitlabVersion: "v19.2.1-ee"  # derived: spec.gitlabRef
image.tag: "0.0.124-beta"  # derived: operator default
monitoring_namespace: "team"  # Operator override: Operator override
namespace: "team"  # Operator override: Operator override
siphonConnectionConfigMap.create: true  # Operator override: Operator override
siphonConnectionConfigMap.data.connection.clickhouse.database: "gitlab_main"  # derived: spec.sink.database
siphonConnectionConfigMap.data.connection.clickhouse.host: "clickhouse.example.com"  # derived: spec.sink.host
siphonConnectionConfigMap.data.connection.clickhouse.password: "${CLICKHOUSE_PASSWORD}"  # derived: spec.sink.passwordSecretRef
siphonConnectionConfigMap.data.connection.clickhouse.port: 9000  # derived: operator default
siphonConnectionConfigMap.data.connection.clickhouse.ssl: false  # derived: operator default
siphonConnectionConfigMap.data.connection.clickhouse.username: "siphon"  # derived: spec.sink.username
siphonConnectionConfigMap.data.connection.databases.main.advisory_lock_id: 1  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.advisory_lock_timeout_fuzziness_ms: 50  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.advisory_lock_timeout_ms: 100  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.application_name: "siphon_producer_main"  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.database: "gitlabhq_production"  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.host: "postgresql.example.com"  # derived: spec.source.host
siphonConnectionConfigMap.data.connection.databases.main.lock_timeout_fuzziness_ms: 300  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.lock_timeout_ms: 500  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.password: "${SIPHON_DB_PASSWORD}"  # derived: spec.source.passwordSecretRef
siphonConnectionConfigMap.data.connection.databases.main.port: 5432  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.ssl_mode: "require"  # derived: operator default
siphonConnectionConfigMap.data.connection.databases.main.user: "siphon"  # derived: operator default
siphonConnectionConfigMap.data.connection.queueing.driver: "nats"  # derived: operator default
siphonConnectionConfigMap.data.connection.queueing.object_storage_config.bucket_name: "siphon_oversize_bucket"  # derived: operator default
siphonConnectionConfigMap.data.connection.queueing.object_storage_config.identifier: "nats-object-storage"  # derived: operator default
siphonConnectionConfigMap.data.connection.queueing.object_storage_config.type: "nats"  # derived: operator default
siphonConnectionConfigMap.data.connection.queueing.oversize_bucket_name: "siphon_oversize_bucket"  # derived: operator default
siphonConnectionConfigMap.data.connection.queueing.stream_name: "siphon_stream_main_db"  # derived: operator default
siphonConnectionConfigMap.data.connection.queueing.url: "nats://nats.example.com:4222"  # derived: spec.queue.url
siphonConnectionConfigMap.data.connection.replication.use_alter_publication_function: true  # derived: operator default
siphonConnectionConfigMap.data.overrides.siphon_producer_main.database_ref: "main"  # derived: operator default
siphonConnectionConfigMap.data.prometheus.port: 8080  # derived: operator default
siphonLayoutConfigMap.create: true  # Operator override: Operator override
siphonLayoutConfigMap.data.consumers: ["siphon_consumer_clickhouse"]  # derived: operator default
siphonLayoutConfigMap.data.database_mapping.ci: "main"  # derived: operator default
siphonLayoutConfigMap.data.database_mapping.sec: "main"  # derived: operator default
siphonLayoutConfigMap.data.max_parallel_workers: 5  # derived: operator default
siphonLayoutConfigMap.data.producers.main: ["siphon_producer_main"]  # derived: operator default
siphonLayoutConfigMap.data.reconcilers: ["siphon_reconciler_clickhouse"]  # derived: operator default
siphonLayoutConfigMap.data.refresh_mode: "inline"  # derived: operator default
siphonLayoutConfigMap.data.replication_overrides.siphon_producer_main.publication_name: "siphon_publication_main_1"  # derived: operator default
siphonLayoutConfigMap.data.stream_name: "siphon_stream_main_db"  # derived: operator default
waitForMigrations.enabled: false  # Operator override: Operator override
