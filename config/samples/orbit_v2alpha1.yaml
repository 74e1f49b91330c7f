# The knowledge graph of a GitLab instance. It waits for the GitLabCore and the Siphon it names and derives the GitLab
# address, NATS, the datalake and the stream from them. The graph database, the ClickHouse users and the Secrets below
# have to exist: the Operator makes none of them and reads no Secret.
apiVersion: apps.gitlab.com/v2alpha1
kind: Orbit
metadata:
  # The first part of the name of every object: at most 44 characters.
  name: graph
spec:
  # Both of this namespace. The Siphon must name the same GitLabCore.
  gitlabRef:
    name: gitlab
  siphonRef:
    name: events

  # The chart comes with the Operator, so Static is the only type. versionRef reads the version from a ConfigMap.
  version:
    type: Static
    version: 4.1.0

  # Who reads what the Siphon wrote. Host and database follow from the Siphon. On the graph's host, the graph's port and
  # TLS apply too.
  datalake:
    username: orbit_datalake
    passwordSecretRef:
      name: orbit-datalake
      key: password

  # Where the graph is kept: the port of ClickHouse's HTTP interface, never 9000.
  graph:
    host: clickhouse.example.com
    port: 8443
    ssl: true
    database: orbit_graph
    username: orbit_writer
    passwordSecretRef:
      name: orbit-graph
      key: password
    # A second user for queries: both fields or neither.
    readUsername: orbit_reader
    readPasswordSecretRef:
      name: orbit-graph
      key: readPassword

  # The key GitLab signs its requests to Orbit with. Generate it with: openssl rand -base64 32
  jwtSecretRef:
    name: orbit-jwt
    key: key

  # GitLab connects over TLS only: without this the Operator reports no endpoint, and TLS has to end in front of Orbit.
  # The certificate is for graph-orbit-webserver.NAMESPACE.svc. Add its CA to GitLab's global.certificates.customCAs.
  tls:
    secretName: orbit-tls

  # clickhouseSetup, dashboards, healthCheck and KEDA are refused here.
  chart:
    values:
      webserver:
        replicas: 3
