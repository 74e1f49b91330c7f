# A connection to a Harbor, a project there, and a robot account that pushes into it.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: HarborConnection
metadata:
  name: harbor
spec:
  baseURL: https://harbor.example.com
  credentials:
    username: admin
    passwordSecretRef: {name: harbor-admin, key: password}
---
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Project
metadata:
  name: apps                      # its name in Harbor
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create          # reports Conflict if Harbor has one already
  public: false
  metadata: {auto_scan: "true"}
---
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Robot
metadata:
  name: builder
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create          # reports Conflict if Harbor has one already
  level: project
  duration: 90                    # days; the token is replaced before it expires
  pullSecret: apps-pull           # for imagePullSecrets, beside the Secret builder-secret
  permissions:
    - kind: project
      projectRef: {name: apps}
      access:
        - {resource: repository, action: push}
        - {resource: repository, action: pull}
