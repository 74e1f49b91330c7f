# Default values of the stand-in chart, version [% .Version %].

# The namespace of every object, whatever the release's is.
namespace: siphon
# The namespace of the PodMonitors alone.
monitoring_namespace: monitoring

# bundled gives every deployment a configuration of its own, split gives all of them one connection and one layout.
configMode: bundled

global:
  # The tag of GitLab's images, v19.2.2-ee for example; it names the image of the tables and is needed in split mode.
  gitlabVersion: null

image:
  repository: registry.example.com/siphon
  tag: null
  pullPolicy: IfNotPresent

replicas: 1
labels: {}
metrics:
  port: 8080
resources:
  requests:
    cpu: 10m
    memory: 16Mi
podSpec: {}
podTargetLabels: []
[%- if since "1.18.0" %]
priorityClassName: null
[%- end %]

siphonConnectionConfigMap:
  create: false
  data: {}
siphonLayoutConfigMap:
  create: false
  data: {}

# The image with the list of tables where a deployment has no split.tablesImage; its tag is global.gitlabVersion.
splitTables:
  image:
    repository: registry.example.com/siphon-tables

# An init container that waits for somebody else's migrations.
waitForMigrations:
  enabled: true

# Bundles of defaults that a deployment takes over with `profile`.
deploymentProfiles: {}
# Taken over section by section by the deployments that have the section.
appConfigDefaults:
  queueing:
    driver: nats
    stream_name: example_stream

deployments:
  example-postgres-producer:
    enabled: true
    mode: producer
    command: ["/app/siphon", "producer", "--config=/etc/siphon/config/config.yaml"]
    appConfig:
      application_identifier: example
      database:
        host: postgresql.example.com
      queueing:
        url: nats://nats.example.com:4222
      table_mapping: [users]
