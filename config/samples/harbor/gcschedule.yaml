# Weekly garbage collection, which only reports until dry_run is removed.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: GCSchedule
metadata:
  name: gc
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  schedule: {type: Custom, cron: "0 0 4 * * 6"}
  parameters: {dry_run: true}
