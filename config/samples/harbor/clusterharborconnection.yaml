# One connection for the listed namespaces. Without allowedNamespaces, every namespace may use it.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: ClusterHarborConnection
metadata:
  name: company
spec:
  baseURL: https://harbor.example.com
  credentials:
    username: portcullis
    passwordSecretRef: {name: harbor-admin, key: password, namespace: portcullis-system}
  allowedNamespaces: [team-a, team-b]
  administrativeNamespaces: [platform]
