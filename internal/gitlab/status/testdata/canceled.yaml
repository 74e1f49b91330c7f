apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1}
spec: {hostname: gitlab.example.com, version: {type: Latest, major: 10}}
status:
  phase: Running
  version: 10.0.2
  gitlabVersion: 19.0.2
  targetVersion: 10.0.2
  upgradeHops:
    - {from: 10.0.2, version: 10.1.2, steps: [{step: Preflight, startedAt: "2026-05-02T02:00:00Z"}]}
    - {from: 10.1.2, version: 10.2.4}
  conditions:
    - {type: Ready, status: "True", reason: Suspended, message: "", observedGeneration: 1}
    - {type: Suspended, status: "True", reason: Suspended, message: "spec.suspend is set", observedGeneration: 1}
    - {type: RestartRequired, status: "True", reason: SecretChanged, message: "Secret db changed: kubectl rollout restart -n prod deployment/a statefulset/b", observedGeneration: 1}
