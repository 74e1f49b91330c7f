# Values of the operator's chart for a small, busy machine.
gitlab: {enabled: true}
env:
  - {name: ENABLE_DYNAMIC_CHART_PULL, value: "false"}
manager: &small
  replicas: 1
  resources: {requests: {cpu: 200m}}
  livenessProbe: {timeoutSeconds: 30, failureThreshold: 20}
  readinessProbe: {timeoutSeconds: 30, failureThreshold: 20}
webhooks: *small
