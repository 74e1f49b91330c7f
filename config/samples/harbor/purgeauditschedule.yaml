# Weekly purge of pull records older than a year, which only reports until dryRun is removed.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: PurgeAuditSchedule
metadata:
  name: purge
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  schedule: {type: Custom, cron: "0 0 5 * * 6"}
  parameters:
    dryRun: true
    auditRetentionHour: 8760
    includeEventTypes: pull_artifact
