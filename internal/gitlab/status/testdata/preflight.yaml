apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1}
spec: {hostname: gitlab.example.com, version: {type: Latest, major: 10}}
status:
  phase: Running
  version: 10.0.2
  gitlabVersion: 19.0.2
  targetVersion: 10.2.4
  upgrade: {version: 10.1.2, hop: 1, hops: 2, step: Preflight, stepStartedAt: "2026-05-02T02:00:00Z"}
  upgradeHops:
    - {from: 10.0.2, version: 10.1.2, steps: [{step: Window, startedAt: "2026-05-02T01:00:00Z", finishedAt: "2026-05-02T02:00:00Z"}, {step: Preflight, startedAt: "2026-05-02T02:00:00Z"}]}
    - {from: 10.1.2, version: 10.2.4}
  conditions:
    - {type: Ready, status: "True", reason: ReconcileSucceeded, message: "", observedGeneration: 1}
    - {type: Progressing, status: "False", reason: PreflightFailed, message: "PostgreSQL 16 is too old for GitLab 19; upgrade it to 17. Log: kubectl logs -n prod gitlab-preflight-x7k2p -c preflight", observedGeneration: 1}
    - {type: Upgradeable, status: "False", reason: PreflightFailed, message: "PostgreSQL 16 is too old for GitLab 19; upgrade it to 17. Log: kubectl logs -n prod gitlab-preflight-x7k2p -c preflight", observedGeneration: 1}
---
apiVersion: batch/v1
kind: Job
metadata: {name: gitlab-preflight, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {selector: {matchLabels: {app: gitlab-preflight}}}
status:
  conditions:
    - {type: Failed, status: "True", reason: BackoffLimitExceeded}
---
apiVersion: v1
kind: Pod
metadata: {name: gitlab-preflight-x7k2p, namespace: prod, labels: {app: gitlab-preflight}}
status:
  containerStatuses:
    - {name: preflight, state: {terminated: {exitCode: 1}}}
