# A robot account that can only pull. Its token is written to the Secret reader-secret.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Robot
metadata:
  name: reader
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  level: project
  duration: 90
  permissions:
    - kind: project
      projectRef: {name: apps}
      access: [{resource: repository, action: pull}]
