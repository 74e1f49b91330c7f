{{- if and .Values.harbor.enabled .Values.watchNamespaces }}
# The rights on the Harbor kinds are bound in the whole cluster, because a namespace that is being deleted loses its RoleBindings first.
# This policy takes back what RBAC cannot: outside the watched namespaces the manager may only remove finalizers, as the uninstall does.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: portcullis-harbor-unwatched
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: {{ toJson .Values.watchNamespaces }}
    objectSelector: {}
    resourceRules:
      - apiGroups: [harbor.harbor-operator.io]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: ["*/*"]
        scope: Namespaced
  matchConditions:
    - name: manager
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:portcullis-manager'
  validations:
    - expression: >-
        object.?spec == oldObject.?spec && object.?status == oldObject.?status &&
        object.metadata.?labels == oldObject.metadata.?labels && object.metadata.?annotations == oldObject.metadata.?annotations &&
        object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences &&
        object.metadata.?finalizers.orValue([]).all(name, name in oldObject.metadata.?finalizers.orValue([]))
      message: outside watchNamespaces the operator may only remove finalizers
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: portcullis-harbor-unwatched
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
spec:
  policyName: portcullis-harbor-unwatched
  validationActions: [Deny]
{{- end }}
