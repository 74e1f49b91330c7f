# Scanning of all images, switched off. For a weekly scan write {type: Custom, cron: "0 0 2 * * 0"}.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: ScanAllSchedule
metadata:
  name: scan
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  schedule: {type: None}
