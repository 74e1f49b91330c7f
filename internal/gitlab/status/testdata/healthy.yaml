apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1}
spec: {hostname: gitlab.example.com, version: {type: Latest, major: 10}}
status:
  phase: Running
  version: 10.2.4
  gitlabVersion: 19.2.4
  targetVersion: 10.2.4
  upgradeHops:
    - {from: 10.0.2, version: 10.1.2, steps: [{step: Preflight, startedAt: "2026-05-02T02:00:00Z", finishedAt: "2026-05-02T02:01:00Z"}, {step: BatchedMigrations, startedAt: "2026-05-02T02:01:00Z", finishedAt: "2026-05-02T02:20:00Z"}]}
    - {from: 10.1.2, version: 10.2.4, steps: [{step: Preflight, startedAt: "2026-05-02T02:20:00Z", finishedAt: "2026-05-02T02:21:00Z"}, {step: BatchedMigrations, startedAt: "2026-05-02T02:21:00Z", finishedAt: "2026-05-02T02:22:00Z"}]}
  conditions:
    - {type: Ready, status: "True", reason: ReconcileSucceeded, message: "", observedGeneration: 1}
    - {type: Progressing, status: "False", reason: UpgradeComplete, message: "", observedGeneration: 1}
    - {type: ReferencesResolved, status: "True", reason: ReferencesFound, message: "", observedGeneration: 1}
---
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata: {name: gitlab, namespace: prod, uid: gitlab, generation: 1, ownerReferences: [{uid: gitlab, controller: true}]}
spec: {}
status:
  conditions:
    - {type: Ready, status: "True", reason: ReconcileSucceeded, message: "", observedGeneration: 1}
    - {type: CertificatesValid, status: "True", reason: CertificatesValid, message: "", observedGeneration: 1}
  secrets:
    - {name: a, ready: true}
    - {name: b, ready: true}
---
apiVersion: apps.gitlab.com/v2alpha1
kind: Siphon
metadata: {name: pipe, namespace: prod, uid: pipe, generation: 1}
spec: {gitlabRef: {name: gitlab}}
status:
  phase: Running
  version: 1.2.0
  streamName: siphon
  conditions:
    - {type: Ready, status: "True", reason: ReconcileSucceeded, message: "", observedGeneration: 1}
---
apiVersion: apps.gitlab.com/v2alpha1
kind: Orbit
metadata: {name: graph, namespace: prod, uid: graph, generation: 1}
spec: {gitlabRef: {name: gitlab}}
status:
  phase: Running
  version: 0.5.0
  grpcEndpoint: "tls://graph.prod.svc:50054"
  conditions:
    - {type: Ready, status: "True", reason: ReconcileSucceeded, message: "", observedGeneration: 1}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitlab-webservice, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {replicas: 2, selector: {matchLabels: {app: gitlab-webservice}}}
status:
  replicas: 2
  availableReplicas: 2
  updatedReplicas: 2
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitlab-runner, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {replicas: 0, selector: {matchLabels: {app: gitlab-runner}}}
status:
  replicas: 0
  availableReplicas: 0
  updatedReplicas: 0
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: gitlab-gitaly, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {replicas: 1, selector: {matchLabels: {app: gitlab-gitaly}}}
status:
  replicas: 1
  availableReplicas: 1
  updatedReplicas: 1
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: pipe-producer, namespace: prod, labels: {operator.gitlab.com/release-name: pipe, operator.gitlab.com/release-kind: siphon}}
spec: {replicas: 1, selector: {matchLabels: {app: pipe-producer}}}
status:
  replicas: 1
  availableReplicas: 1
  updatedReplicas: 1
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: other-webservice, namespace: prod, labels: {operator.gitlab.com/release-name: other, operator.gitlab.com/release-kind: gitlabcore}}
spec: {replicas: 1, selector: {matchLabels: {app: other-webservice}}}
status:
  replicas: 1
  availableReplicas: 0
  updatedReplicas: 0
---
apiVersion: batch/v1
kind: Job
metadata: {name: gitlab-migrations, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {selector: {matchLabels: {app: gitlab-migrations}}}
status:
  conditions:
    - {type: Complete, status: "True", reason: Done}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {rules: [{host: git.example.com, http: {paths: [{backend: {service: {name: gitlab-webservice-default}}}]}}, {host: registry.example.com, http: {paths: [{backend: {service: {name: gitlab-registry}}}]}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web, namespace: prod, labels: {operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-kind: gitlabcore}}
spec: {hostnames: [new.example.com], rules: [{backendRefs: [{name: gitlab-webservice-default}]}]}
