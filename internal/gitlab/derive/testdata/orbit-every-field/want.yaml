alerts.enabled: true  # derived: operator default
analytics.enabled: false  # derived: operator default
clickhouse.datalake.database: "gitlab_main"  # derived: spec.siphonRef
clickhouse.datalake.host: "clickhouse.example.com"  # derived: spec.siphonRef
clickhouse.datalake.user: "orbit_datalake"  # derived: spec.datalake.username
clickhouse.graph.database: "orbit"  # derived: spec.graph.database
clickhouse.graph.host: "graph.example.com"  # derived: spec.graph.host
clickhouse.graph.httpPort: 8443  # derived: spec.graph.port
clickhouse.graph.readUser: "orbit_reader"  # derived: spec.graph.readUsername
clickhouse.graph.ssl: true  # derived: spec.graph.ssl
clickhouse.graph.user: "orbit_writer"  # derived: spec.graph.username
dispatcher.enabled: true  # Operator override: Operator override
gitlab.baseUrl: "https://gitlab.example.org"  # derived: spec.gitlabRef
indexer.enabled: true  # Operator override: Operator override
metrics.prometheus.enabled: true  # derived: operator default
nats.tls.enabled: true  # derived: spec.siphonRef
nats.tls.existingSecret: "siphon-nats-tls"  # derived: spec.siphonRef
nats.tls.keys.caCert: "ca.crt"  # derived: spec.siphonRef
nats.tls.keys.clientCert: "tls.crt"  # derived: spec.siphonRef
nats.tls.keys.clientKey: "client-key.pem"  # derived: spec.siphonRef
nats.url: "nats://nats.example.com:4222"  # derived: spec.siphonRef
schedule.tasks.siphon.events_stream_name: "another_stream"  # derived: spec.siphonRef
secrets.datalakePassword.key: "lake"  # derived: spec.datalake.passwordSecretRef.key
secrets.datalakePassword.secretName: "orbit-datalake"  # derived: spec.datalake.passwordSecretRef.name
secrets.gitlabJwtSigningKey.key: "secret"  # derived: spec.jwtSecretRef.key
secrets.gitlabJwtSigningKey.secretName: "gitlab-orbit-jwt"  # derived: spec.jwtSecretRef.name
secrets.gitlabJwtVerifyingKey.key: "secret"  # derived: spec.jwtSecretRef.key
secrets.gitlabJwtVerifyingKey.secretName: "gitlab-orbit-jwt"  # derived: spec.jwtSecretRef.name
secrets.graphPassword.key: "writer"  # derived: spec.graph.passwordSecretRef.key
secrets.graphPassword.secretName: "orbit-graph"  # derived: spec.graph.passwordSecretRef.name
secrets.graphReadPassword.key: "reader"  # derived: spec.graph.readPasswordSecretRef.key
secrets.graphReadPassword.secretName: "orbit-graph-reader"  # derived: spec.graph.readPasswordSecretRef.name
tls.enabled: true  # derived: spec.tls
tls.existingSecret: "graph-tls"  # derived: spec.tls.secretName
webserver.enabled: true  # Operator override: Operator override
