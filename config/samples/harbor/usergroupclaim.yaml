# Registers a group of the identity provider, so that a Member can refer to it. It grants nothing.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: UserGroupClaim
metadata:
  name: example-group
spec:
  harborConnectionRef: {name: harbor}
  groupName: example-group
  groupType: 3                    # 1 LDAP, 2 HTTP, 3 OIDC
