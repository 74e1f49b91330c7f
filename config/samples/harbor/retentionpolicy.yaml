# Harbor deletes every artifact that no rule retains. With dryRun it deletes nothing and the status lists what would go.
# Read that list, then remove dryRun and add a trigger.
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: RetentionPolicy
metadata:
  name: apps
spec:
  harborConnectionRef: {name: harbor}
  creationPolicy: Create
  projectRef: {name: apps}
  dryRun: true
  # trigger: {kind: Schedule, settings: {cron: "0 0 3 * * *"}}
  maxDeletions: 100               # the schedule is taken off while a run would delete more
  rules:
    - template: always            # everything but pull request builds
      tagSelectors: [{decoration: excludes, pattern: "pr-*"}]
    - template: latestPushedK     # and the newest 20 of those
      params: {latestPushedK: 20}
      tagSelectors: [{pattern: "pr-*"}]
