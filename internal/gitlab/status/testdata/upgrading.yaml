apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1}
spec: {hostname: gitlab.example.com, version: {type: Latest, major: 10}}
status:
  phase: Running
  version: 10.0.2
  gitlabVersion: 19.0.2
  targetVersion: 10.2.4
  upgrade: {version: 10.1.2, hop: 1, hops: 2, step: PreMigrations, stepStartedAt: "2026-05-02T02:48:00Z"}
  upgradeHops:
    - {from: 10.0.2, version: 10.1.2, steps: [{step: Window, startedAt: "2026-05-02T01:00:00Z", finishedAt: "2026-05-02T02:00:00Z"}, {step: Preflight, startedAt: "2026-05-02T02:00:00Z", finishedAt: "2026-05-02T02:01:00Z", warning: "Redis Sentinel was not checked"}, {step: Backup, startedAt: "2026-05-02T02:01:00Z", finishedAt: "2026-05-02T02:48:00Z"}, {step: PreMigrations, startedAt: "2026-05-02T02:48:00Z"}]}
    - {from: 10.1.2, version: 10.2.4}
  conditions:
    - {type: Ready, status: Unknown, reason: Upgrading, message: "Job gitlab-pre-migrations is not complete", observedGeneration: 1}
    - {type: Progressing, status: "True", reason: PreMigrations, message: "", observedGeneration: 1}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitlab-webservice
  namespace: prod
  labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}
  managedFields:
    - {manager: gitlabcore-controller, operation: Apply, fieldsV1: {"f:metadata": {"f:labels": {"f:operator.gitlab.com/release-name": {}}}, "f:spec": {"f:paused": {}}}}
spec: {replicas: 2, selector: {matchLabels: {app: gitlab-webservice}}, paused: true}
status:
  replicas: 2
  availableReplicas: 2
  updatedReplicas: 0
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitlab-kas, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {replicas: 2, selector: {matchLabels: {app: gitlab-kas}}}
status:
  replicas: 2
  availableReplicas: 2
  updatedReplicas: 1
---
apiVersion: batch/v1
kind: Job
metadata: {name: gitlab-pre-migrations, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {selector: {matchLabels: {app: gitlab-pre-migrations}}}
