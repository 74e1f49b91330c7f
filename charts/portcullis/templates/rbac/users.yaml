{{- /* Policies, ClusterHarborConnections and every status stay with the administrators of the cluster. */}}
{{- $groups := dict }}
{{- range $folder, $group := dict "gitlab" "apps.gitlab.com" "harbor" "harbor.harbor-operator.io" }}
{{- if (get $.Values $folder).enabled }}
{{- $resources := list }}
{{- range $path, $_ := $.Files.Glob (printf "files/definitions/%s/*.yaml" $folder) }}
{{- if contains "\n  scope: Namespaced\n" ($.Files.Get $path) }}
{{- $resources = append $resources (base $path | trimSuffix ".yaml" | splitList "_" | last) }}
{{- end }}
{{- end }}
{{- $_ := set $groups $group $resources }}
{{- end }}
{{- end }}
{{- range $role, $verbs := dict "view" (list "get" "list" "watch") "edit" (list "get" "list" "watch" "create" "update" "patch" "delete" "deletecollection") }}
{{- if and $groups (get ($.Values.aggregateRoles | default dict) $role) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: portcullis-{{ $role }}
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-{{ $role }}: "true"
rules:
  {{- range $group, $resources := $groups }}
  - apiGroups: [{{ $group }}]
    resources: {{ toJson $resources }}
    verbs: {{ toJson $verbs }}
  {{- end }}
{{- end }}
{{- end }}
