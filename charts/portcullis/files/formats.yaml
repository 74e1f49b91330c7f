# The flags and variables that end the manager at start unless their whole value matches a pattern.
# A test in cmd/manager compares these with what the manager accepts.
boolean:
  expected: true or false
  pattern: 1|t|T|true|True|TRUE|0|f|F|false|False|FALSE
  names:
    - admit-unchecked-dry-runs
    - allow-cross-namespace-references
    - configmap-webhook
    - controllers
    - leader-elect
    - metrics-secure
    - release-webhook
    - zap-devel
    - DYNAMIC_CHART_ALLOW_HTTP
    - DYNAMIC_CHART_VERIFY
    - ENABLE_BRIDGE
    - ENABLE_DYNAMIC_CHART_PULL
concurrency:
  expected: 1 to 100
  pattern: '[1-9][0-9]?|100'
  names: [concurrency]
count:
  expected: a number, at least 1
  pattern: '[1-9][0-9]*'
  names: [render-workers]
creationPolicy:
  expected: Create, Adopt or CreateOrAdopt
  pattern: Create|Adopt|CreateOrAdopt
  names: [default-creation-policy]
duration:
  expected: a duration such as 30s, 10m or 24h
  pattern: 0|(([0-9]+\.?[0-9]*|\.[0-9]+)(ns|us|µs|ms|s|m|h))+
  names: [default-drift-detection-interval, harbor-rename-grace, harbor-request-timeout, DYNAMIC_CHART_CACHE_TTL]
encoder:
  expected: json or console
  pattern: (?i)json|console
  names: [zap-encoder]
hosts:
  expected: hosts with or without a port, separated by commas
  pattern: '[^/*@]*'
  names: [release-chart-hosts, trusted-registries]
logLevel:
  expected: debug, info, error, panic or a number
  pattern: (?i)debug|info|error|panic|[1-9][0-9]*
  names: [zap-log-level]
memoryLimit:
  expected: a size in the units of Go, such as 512MiB
  pattern: off|[0-9]+(B|KiB|MiB|GiB|TiB)?
  names: [GOMEMLIMIT]
namespace:
  expected: the name of a namespace
  pattern: ([a-z0-9]([a-z0-9-]*[a-z0-9])?)?
  names: [namespace, POD_NAMESPACE]
namespaces:
  expected: names of namespaces, separated by commas
  pattern: (\s*([a-z0-9]([a-z0-9-]*[a-z0-9])?)?\s*(,|$))*
  names: [watch-namespaces]
notZero:
  expected: longer than 0s
  pattern: .*[1-9].*
  names: [harbor-request-timeout]
port:
  expected: a port
  pattern: '[0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]'
  names: [webhook-port]
repository:
  expected: the address of an index repository, such as https://charts.example.com/stable
  pattern: (?i)https?://[^/].*
  names: [DYNAMIC_CHART_REPOSITORY]
serviceAccount:
  expected: the name of a ServiceAccount
  pattern: ([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?
  names: [default-service-account, GITLAB_MANAGER_SERVICE_ACCOUNT]
stacktraceLevel:
  expected: info, error or panic
  pattern: (?i)info|error|panic
  names: [zap-stacktrace-level]
timeEncoding:
  expected: epoch, millis, nanos, iso8601, rfc3339 or rfc3339nano
  pattern: (?i)epoch|millis|nanos|iso8601|rfc3339|rfc3339nano
  names: [zap-time-encoding]
