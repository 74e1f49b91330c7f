# A further vulnerability scanner. An existing default scanner stays the default.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: ScannerRegistration
metadata:
  name: example-scanner
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  url: https://scanner.example.com
