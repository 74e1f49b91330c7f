# The storage limit of a project. Harbor rejects pushes beyond it and deletes nothing.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Quota
metadata:
  name: apps
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  projectRef: {name: apps}
  hard: {storage: 107374182400}   # 100 GiB
