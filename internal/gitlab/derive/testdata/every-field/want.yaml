gitlab-runner.install: false  # Operator override: Operator override
global.appConfig.object_store.connection.key: "connection"  # derived: spec.objectStorage.connectionSecretRef.key
global.appConfig.object_store.connection.secret: "gitlab-storage"  # derived: spec.objectStorage.connectionSecretRef.name
global.appConfig.object_store.enabled: true  # derived: spec.objectStorage
global.appConfig.orbit.enabled: true  # derived: spec.orbitRef
global.appConfig.orbit.grpcEndpoint: "tls://orbit.example.com:50054"  # derived: spec.orbitRef
global.appConfig.orbit.jwtSecret.key: "jwt"  # derived: spec.orbitRef
global.appConfig.orbit.jwtSecret.secret: "orbit-jwt"  # derived: spec.orbitRef
global.clickhouse.enabled: true  # derived: spec.clickhouse
global.clickhouse.main.database: "gitlab"  # derived: spec.clickhouse.database
global.clickhouse.main.password.key: "password"  # derived: spec.clickhouse.passwordSecretRef.key
global.clickhouse.main.password.secret: "gitlab-clickhouse"  # derived: spec.clickhouse.passwordSecretRef.name
global.clickhouse.main.url: "https://clickhouse.example.com:8443"  # derived: spec.clickhouse.url
global.clickhouse.main.username: "gitlab"  # derived: spec.clickhouse.username
global.edition: "ce"  # derived: spec.edition
global.gatewayApi.configureCertmanager: false  # derived: operator default
global.gatewayApi.enabled: false  # derived: operator default
global.gatewayApi.installEnvoy: false  # Operator override: Operator override
global.gitlab.license.key: "license"  # derived: spec.license.secretRef.key
global.gitlab.license.secret: "gitlab-license"  # derived: spec.license.secretRef.name
global.hosts.domain: "example.com"  # derived: spec.hostname
global.hosts.gitlab.name: "gitlab.example.com"  # derived: spec.hostname
global.openbao.enabled: true  # derived: spec.openbao
global.openbao.psql.database: "bao"  # derived: spec.openbao.postgresql.database
global.openbao.psql.host: "bao-db.example.com"  # derived: spec.openbao.postgresql.host
global.openbao.psql.password.key: "password"  # derived: spec.openbao.postgresql.passwordSecretRef.key
global.openbao.psql.password.secret: "openbao-postgres"  # derived: spec.openbao.postgresql.passwordSecretRef.name
global.openbao.psql.port: 5433  # derived: spec.openbao.postgresql.port
global.openbao.psql.username: "baouser"  # derived: spec.openbao.postgresql.username
global.psql.host: "db.example.com"  # derived: spec.postgresql.host
global.psql.password.key: "password"  # derived: spec.postgresql.passwordSecretRef.key
global.psql.password.secret: "gitlab-postgres"  # derived: spec.postgresql.passwordSecretRef.name
global.redis.auth.key: "password"  # derived: spec.redis.passwordSecretRef.key
global.redis.auth.secret: "gitlab-redis"  # derived: spec.redis.passwordSecretRef.name
global.redis.host: "redis.example.com"  # derived: spec.redis.host
global.registry.enabled: false  # derived: operator default
haproxy.install: false  # Operator override: Operator override
installCertmanager: false  # Operator override: Operator override
nginx-ingress.enabled: false  # Operator override: Operator override
nginx-ingress-geo.enabled: false  # Operator override: Operator override
openbao.config.storage.postgresql.connection.port: 5433  # derived: spec.openbao.postgresql.port
openbao.install: true  # derived: spec.openbao
openbao.role.create: false  # derived: operator default
openbao.serviceAccount.create: false  # derived: operator default
openbao.serviceAccount.name: "openbao"  # derived: spec.openbao.serviceAccount.name
registry.enabled: false  # derived: operator default
shared-secrets.provider: "controller"  # derived: operator default
shared-secrets.rbac.create: false  # derived: operator default
shared-secrets.securityContext.fsGroup: ""  # derived: operator default
shared-secrets.securityContext.runAsUser: ""  # derived: operator default
shared-secrets.serviceAccount.create: false  # derived: operator default
shared-secrets.serviceAccount.name: "gitlab-manager"  # derived: operator default
traefik.install: false  # Operator override: Operator override
