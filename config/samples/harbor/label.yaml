# A label for the artifacts of one project.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Label
metadata:
  name: approved
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  scope: p
  projectRef: {name: apps}
  description: Approved for production
  color: "#1d5100"
