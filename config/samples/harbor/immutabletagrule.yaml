# Protects release tags from being overwritten or deleted. Harbor reads one selector: put alternatives in braces.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: ImmutableTagRule
metadata:
  name: apps-releases
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  projectRef: {name: apps}
  tagSelectors: [{pattern: "{v*.*.*,release-*}"}]
