gitlab.webservice.minReplicas: 2  # values reference: spec.chart.valuesFrom[0] (ConfigMap platform, gitlab.webservice.minReplicas)
gitlab.webservice.tolerations: [{"key":"[masked]","operator":"Exists"}]  # free-form values: spec.chart.values.gitlab.webservice.tolerations
gitlab-runner.install: false  # Operator override: Operator override
global.edition: "ce"  # values reference: spec.chart.valuesFrom[0] (ConfigMap platform, global.edition)
global.gatewayApi.configureCertmanager: false  # derived: operator default
global.gatewayApi.enabled: false  # derived: operator default
global.gatewayApi.installEnvoy: false  # Operator override: Operator override
global.hosts.domain: "other.example.com"  # free-form values: spec.chart.values.global.hosts.domain
global.hosts.gitlab.name: "gitlab.example.com"  # derived: spec.hostname
global.psql.host: "db.example.com"  # derived: spec.postgresql.host
global.psql.main: null  # free-form values: spec.chart.values.global.psql.main
global.psql.password.key: [masked]  # free-form values: spec.chart.values.global.psql.password.key
global.psql.password.secret: [masked]  # free-form values: spec.chart.values.global.psql.password.secret
global.psql.port: 6432  # free-form values: spec.chart.values.global.psql.port
global.smtp.user_name: [masked]  # values reference: spec.chart.valuesFrom[2] (Secret mail, global.smtp.user_name)
global.time_zone: "UTC"  # free-form values: spec.chart.values.global.time_zone
haproxy.install: false  # Operator override: Operator override
installCertmanager: false  # Operator override: Operator override
nginx-ingress.enabled: false  # Operator override: Operator override
nginx-ingress-geo.enabled: false  # Operator override: Operator override
registry.enabled: true  # free-form values: spec.chart.values.registry.enabled
shared-secrets.provider: "controller"  # derived: operator default
shared-secrets.rbac.create: false  # derived: operator default
shared-secrets.securityContext.fsGroup: ""  # derived: operator default
shared-secrets.securityContext.runAsUser: ""  # derived: operator default
shared-secrets.serviceAccount.create: false  # derived: operator default
shared-secrets.serviceAccount.name: "gitlab-manager"  # derived: operator default
traefik.install: false  # Operator override: Operator override
# warning: spec.chart.values.global.hosts.domain replaces what spec.hostname sets for global.hosts.domain; remove one of the two
# warning: spec.chart.values.global.psql.password.secret replaces what spec.postgresql.passwordSecretRef.name sets for global.psql.password.secret; remove one of the two
# warning: spec.chart.valuesFrom[2] (Secret mail, haproxy) has no effect: the Operator always sets haproxy to {"install":false}; remove it
# warning: spec.chart.values.installCertmanager has no effect: the Operator always sets installCertmanager to false; remove it
