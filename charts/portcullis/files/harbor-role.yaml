---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: portcullis-harbor
rules:
- apiGroups:
  - ""
  resources:
  - namespaces
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - harbor.harbor-operator.io
  resources:
  - clusterharborconnections
  - configurations
  - gcschedules
  - harborconnections
  - immutabletagrules
  - labels
  - members
  - projects
  - purgeauditschedules
  - quotas
  - registries
  - replicationpolicies
  - retentionpolicies
  - robots
  - scanallschedules
  - scannerregistrations
  - usergroupclaims
  - users
  - webhookpolicies
  verbs:
  - get
  - list
  - patch
  - watch
- apiGroups:
  - harbor.harbor-operator.io
  resources:
  - clusterharborconnections/status
  - configurations/status
  - gcschedules/status
  - harborconnections/status
  - immutabletagrules/status
  - labels/status
  - members/status
  - projects/status
  - purgeauditschedules/status
  - quotas/status
  - registries/status
  - replicationpolicies/status
  - retentionpolicies/status
  - robots/status
  - scanallschedules/status
  - scannerregistrations/status
  - usergroupclaims/status
  - users/status
  - webhookpolicies/status
  verbs:
  - patch
