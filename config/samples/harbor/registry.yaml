# Another registry, for a replication or a proxy cache.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Registry
metadata:
  name: upstream
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  type: docker-registry
  url: https://registry.example.com
