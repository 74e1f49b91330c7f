apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1}
spec: {hostname: gitlab.example.com, version: {type: Latest, major: 10}}
status:
  phase: Running
  version: 10.0.2
  gitlabVersion: 19.0.2
  targetVersion: 10.2.4
  upgrade: {version: 10.1.2, hop: 1, hops: 2, step: Window, stepStartedAt: "2026-05-02T01:00:00Z", nextWindow: "2026-05-09T02:00:00Z"}
  upgradeHops:
    - {from: 10.0.2, version: 10.1.2, steps: [{step: Window, startedAt: "2026-05-02T01:00:00Z"}]}
    - {from: 10.1.2, version: 10.2.4}
  conditions:
    - {type: Ready, status: "True", reason: ReconcileSucceeded, message: "", observedGeneration: 1}
    - {type: Progressing, status: "False", reason: WaitingForWindow, message: "", observedGeneration: 1}
    - {type: Upgradeable, status: "False", reason: WaitingForWindow, message: "", observedGeneration: 1}
