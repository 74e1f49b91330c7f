{{- /* The ClusterRole of a generated file where only some namespaces are watched: bound in each of them and in that of the release, and in the
     whole cluster for the Harbor kinds and the watched namespaces themselves. A namespace that is being deleted loses its RoleBinding
     before its resources are finalized. Secrets are never reached in the whole cluster. */}}
{{- define "portcullis.watchedRole" -}}
{{- range splitList "---\n" (.root.Files.Get .file) }}
{{- $role := fromYaml . }}
{{- if $role.kind }}
{{- $shared := list }}
{{- range $role.rules }}
{{- if has "harbor.harbor-operator.io" .apiGroups }}
{{- $shared = append $shared . }}
{{- else if has "namespaces" .resources }}
{{- $shared = append $shared (merge (dict "resourceNames" (append $.root.Values.watchNamespaces $.root.Release.Namespace | uniq)) .) }}
{{- end }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role.metadata.name }}
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
rules:
  {{- toYaml $role.rules | nindent 2 }}
{{- range append $.root.Values.watchNamespaces $.root.Release.Namespace | uniq }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $role.metadata.name }}
  namespace: {{ . }}
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $role.metadata.name }}
subjects:
  - kind: ServiceAccount
    name: {{ $.account }}
    namespace: {{ $.root.Release.Namespace }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role.metadata.name }}-cluster
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
rules:
  {{- toYaml $shared | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role.metadata.name }}-cluster
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $role.metadata.name }}-cluster
subjects:
  - kind: ServiceAccount
    name: {{ $.account }}
    namespace: {{ $.root.Release.Namespace }}
{{- end }}
{{- end }}
{{- end }}
