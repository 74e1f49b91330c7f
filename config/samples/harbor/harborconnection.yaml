# A connection to a Harbor whose certificate a private CA signed. The other samples use the connection in project.yaml.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: HarborConnection
metadata:
  name: internal
spec:
  baseURL: https://harbor.internal.example.com
  caBundleSecretRef: {name: internal-ca, key: ca.crt}
  credentials:
    username: portcullis
    passwordSecretRef: {name: harbor-internal, key: password}
