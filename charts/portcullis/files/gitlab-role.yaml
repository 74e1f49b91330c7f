---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: portcullis-gitlab
rules:
- apiGroups:
  - ""
  resources:
  - namespaces
  verbs:
  - get
- apiGroups:
  - apps.gitlab.com
  resources:
  - gitlabcores
  - orbits
  - siphons
  verbs:
  - get
  - list
  - patch
  - watch
- apiGroups:
  - apps.gitlab.com
  resources:
  - gitlabcores/finalizers
  - orbits/finalizers
  - siphons/finalizers
  verbs:
  - update
- apiGroups:
  - apps.gitlab.com
  resources:
  - gitlabcores/status
  - gitlabsecrets/status
  - orbits/status
  - siphons/status
  verbs:
  - patch
- apiGroups:
  - apps.gitlab.com
  resources:
  - gitlabsecrets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - helm.toolkit.fluxcd.io
  resources:
  - helmreleases
  verbs:
  - list
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - portcullis.dev
  resources:
  - releasepolicies
  verbs:
  - get
  - list
  - watch
