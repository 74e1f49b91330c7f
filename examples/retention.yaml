apiVersion: harbor.harbor-operator.io/v1alpha1
kind: RetentionPolicy
metadata:
  name: apps
spec:
  harborConnectionRef: {name: harbor}
  projectRef: {name: apps}
  dryRun: true                   # only report what would be deleted
  rules:
    - template: always
      tagSelectors: [{pattern: "{v*,latest}"}]
