apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1}
spec: {hostname: gitlab.example.com, version: {type: Latest, major: 10}}
status:
  phase: Failed
  version: 10.0.2
  gitlabVersion: 19.0.2
  targetVersion: 10.2.4
  upgrade: {version: 10.1.2, hop: 1, hops: 2, step: Migrations, stepStartedAt: "2026-05-02T02:30:00Z"}
  conditions:
    - {type: Progressing, status: "False", reason: MigrationsFailed, message: "Job gitlab-migrations failed: BackoffLimitExceeded. To run it again: kubectl delete job -n prod gitlab-migrations", observedGeneration: 1}
    - {type: Ready, status: "False", reason: MigrationsFailed, message: "Job gitlab-migrations failed ...", observedGeneration: 1}
    - {type: Stalled, status: "True", reason: MigrationsFailed, message: "Job gitlab-migrations failed ...", observedGeneration: 1}
---
apiVersion: batch/v1
kind: Job
metadata: {name: gitlab-migrations, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {selector: {matchLabels: {app: gitlab-migrations}}}
status:
  conditions:
    - {type: Failed, status: "True", reason: BackoffLimitExceeded}
---
apiVersion: v1
kind: Pod
metadata: {name: gitlab-migrations-x7k2p, namespace: prod, labels: {app: gitlab-migrations}}
status:
  containerStatuses:
    - {name: migrations, state: {terminated: {exitCode: 3}}}
