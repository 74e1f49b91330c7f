apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitlab-openbao
  namespace: prod
  labels: {app.kubernetes.io/name: openbao, operator.gitlab.com/release-name: gitlab, operator.gitlab.com/release-namespace: prod}
spec:
  replicas: 2
  selector: {matchLabels: {app.kubernetes.io/name: openbao}}
status: {replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2}
---
apiVersion: v1
kind: Pod
metadata: {name: gitlab-openbao-a, namespace: prod, labels: {app.kubernetes.io/name: openbao}}
spec: {serviceAccountName: bao}
status:
  conditions: [{type: Ready, status: "True"}]
