# Read access to a project. For an OIDC or LDAP user, write memberUser: {username: NAME} instead.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Member
metadata:
  name: apps-example-user
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  projectRef: {name: apps}
  role: guest
  memberUser:
    userRef: {name: example-user}
