# Copies images from another registry when it is enabled and started in Harbor. It overwrites nothing.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: ReplicationPolicy
metadata:
  name: base-images
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  enabled: false
  sourceRegistryRef: {name: upstream}
  destNamespace: apps
  override: false
  trigger: {type: manual}
  filters:
    - {type: name, value: "library/{alpine,busybox}"}
    - {type: tag, value: latest}
