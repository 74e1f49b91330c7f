# System settings, here at Harbor's defaults. Settings that were never named stay as they are.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Configuration
metadata:
  name: settings
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  settings:
    self_registration: {value: false}
    session_timeout: {value: 60}  # minutes
