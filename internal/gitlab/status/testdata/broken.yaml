apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1}
spec: {hostname: gitlab.example.com, version: {type: Latest, major: 10}}
status:
  phase: Preparing
  version: 10.0.2
  gitlabVersion: 19.0.2
  targetVersion: 10.0.2
  conditions:
    - {type: Ready, status: "False", reason: WaitingForSecrets, message: "GitLabSecrets gitlab is not ready", observedGeneration: 1}
    - {type: Available, status: "False", reason: WorkloadsNotReady, message: "", observedGeneration: 1}
    - {type: ReferencesResolved, status: "False", reason: ReferenceNotFound, message: "Secret db does not exist", observedGeneration: 1}
    - {type: ConfigWarning, status: "True", reason: NoRoute, message: "nothing serves\tthe hostname\n  Next: kubectl delete namespace prod; kubectl delete job -n kube-system backup", observedGeneration: 1}
---
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1, ownerReferences: [{uid: gitlab, controller: true}]}
spec: {}
status:
  conditions:
    - {type: Ready, status: "False", reason: UnitsReported, message: "Secret b: key k is missing", observedGeneration: 1}
  secrets:
    - {name: a, ready: true}
    - {name: b, ready: false}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitlab-webservice, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {replicas: 2, selector: {matchLabels: {app: gitlab-webservice}}}
status:
  replicas: 2
  availableReplicas: 0
  updatedReplicas: 2
---
apiVersion: v1
kind: Pod
metadata: {name: gitlab-webservice-x7k2p, namespace: prod, labels: {app: gitlab-webservice}}
status:
  containerStatuses:
    - {name: webservice, state: {waiting: {reason: CrashLoopBackOff}}}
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
apiVersion: v1
kind: Pod
metadata: {name: gitlab-kas-x7k2p, namespace: prod, labels: {app: gitlab-kas}}
status:
  containerStatuses:
    - {name: kas, state: {waiting: {reason: ImagePullBackOff}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: gitlab-gitaly, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {replicas: 1, selector: {matchLabels: {app: gitlab-gitaly}}}
status:
  replicas: 1
  availableReplicas: 0
  updatedReplicas: 1
---
apiVersion: apps.gitlab.com/v2alpha1
kind: Siphon
metadata: {name: pipe, namespace: prod, uid: pipe, generation: 2}
spec: {gitlabRef: {name: gitlab}}
status:
  phase: Running
  conditions:
    - {type: Ready, status: "True", reason: ReconcileSucceeded, message: "", observedGeneration: 1}
---
apiVersion: apps.gitlab.com/v2alpha1
kind: Orbit
metadata: {name: graph, namespace: prod, uid: graph, generation: 1}
spec: {gitlabRef: {name: typo}}
status:
  phase: Preparing
  conditions:
    - {type: Ready, status: "False", reason: GitLabNotFound, message: "GitLabCore typo does not exist", observedGeneration: 1}
