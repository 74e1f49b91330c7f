# Harbor would look for tags with a comma in them, retain none, and delete every image.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: RetentionPolicy
metadata: {name: apps}
spec:
  harborConnectionRef: {name: harbor}
  projectRef: {name: apps}
  rules:
    - template: always
      tagSelectors: [{pattern: "v*,latest"}]
