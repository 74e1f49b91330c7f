analytics.enabled: true  # free-form values: spec.chart.values.analytics.enabled
clickhouse.datalake.database: "gitlab_main"  # derived: spec.siphonRef
clickhouse.datalake.host: "clickhouse.example.com"  # derived: spec.siphonRef
clickhouse.datalake.httpPort: 8443  # free-form values: spec.chart.values.clickhouse.datalake.httpPort
clickhouse.datalake.ssl: true  # free-form values: spec.chart.values.clickhouse.datalake.ssl
clickhouse.datalake.user: "orbit_datalake"  # derived: spec.datalake.username
clickhouse.graph.database: "orbit"  # derived: spec.graph.database
clickhouse.graph.host: "graph.example.com"  # derived: spec.graph.host
clickhouse.graph.httpPort: 8123  # derived: operator default
clickhouse.graph.readUser: "orbit_writer"  # derived: spec.graph.username
clickhouse.graph.ssl: false  # derived: operator default
clickhouse.graph.user: "orbit_writer"  # derived: spec.graph.username
dispatcher.enabled: true  # Operator override: Operator override
gitlab.baseUrl: "https://inside.example.org"  # free-form values: spec.chart.values.gitlab.baseUrl
indexer.enabled: true  # Operator override: Operator override
nats.tls.enabled: false  # derived: spec.siphonRef
nats.url: "nats://nats.example.com:4222"  # derived: spec.siphonRef
schedule.tasks.siphon.events_stream_name: "siphon_stream_main_db"  # derived: spec.siphonRef
secrets.datalakePassword.key: "password"  # derived: spec.datalake.passwordSecretRef.key
secrets.datalakePassword.secretName: "orbit-datalake"  # derived: spec.datalake.passwordSecretRef.name
secrets.gitlabJwtSigningKey.key: "secret"  # derived: spec.jwtSecretRef.key
secrets.gitlabJwtSigningKey.secretName: "gitlab-orbit-jwt"  # derived: spec.jwtSecretRef.name
secrets.gitlabJwtVerifyingKey.key: "secret"  # derived: spec.jwtSecretRef.key
secrets.gitlabJwtVerifyingKey.secretName: "gitlab-orbit-jwt"  # derived: spec.jwtSecretRef.name
secrets.graphPassword.key: "password"  # derived: spec.graph.passwordSecretRef.key
secrets.graphPassword.secretName: "orbit-graph"  # derived: spec.graph.passwordSecretRef.name
secrets.graphReadPassword.key: "password"  # derived: spec.graph.passwordSecretRef.key
secrets.graphReadPassword.secretName: "orbit-graph"  # derived: spec.graph.passwordSecretRef.name
tls.enabled: true  # derived: spec.tls
tls.existingSecret: [masked]  # free-form values: spec.chart.values.tls.existingSecret
webserver.enabled: true  # Operator override: Operator override
webserver.replicas: 5  # free-form values: spec.chart.values.webserver.replicas
# warning: spec.chart.values.dispatcher has no effect: the Operator always sets dispatcher to {"enabled":true}; remove it
# warning: spec.chart.values.gitlab.baseUrl replaces what spec.gitlabRef sets for gitlab.baseUrl; remove one of the two
# warning: spec.chart.values.indexer.enabled has no effect: the Operator always sets indexer.enabled to true; remove it
# warning: spec.chart.values.tls.existingSecret replaces what spec.tls.secretName sets for tls.existingSecret; remove one of the two
# warning: spec.chart.values.webserver.enabled has no effect: the Operator always sets webserver.enabled to true; remove it
