# Notifies a service of pushes. Set the address, then enable it.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: WebhookPolicy
metadata:
  name: apps-pushes
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  projectRef: {name: apps}
  enabled: false
  eventTypes: [PUSH_ARTIFACT]
  targets:
    - {type: http, address: "https://ci.example.com/hooks/harbor"}
