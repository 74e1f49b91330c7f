# A local account without rights. It waits until the Secret with its password exists.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: User
metadata:
  name: example-user
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  email: example-user@example.com
  realname: Example User
  passwordSecretRef: {name: example-user, key: password}
