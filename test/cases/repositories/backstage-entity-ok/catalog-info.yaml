apiVersion: backstage.io/v1alpha1
kind: Component
metadata:
  name: fleet
  description: Our clusters
spec: {type: service, owner: platform}
