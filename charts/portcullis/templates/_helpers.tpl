{{- /* The image: the one with the GitLab kinds where they are enabled. */}}
{{- define "portcullis.image" -}}
{{- with .Values.image.registry }}{{ . }}/{{ end }}
{{- .Values.image.name | default (ternary "portcullis-gitlab" "portcullis" .Values.gitlab.enabled) }}
{{- if .Values.image.digest }}@{{ .Values.image.digest }}{{ else }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{- /* Labels of an object of the given name. */}}
{{- define "portcullis.labels" -}}
app.kubernetes.io/name: {{ . }}
app.kubernetes.io/part-of: portcullis
{{- end }}

{{- /* The API groups whose resources the webhooks check, as a list; empty where no kind is enabled. */}}
{{- define "portcullis.gated" -}}
{{- if .Values.gitlab.enabled }}
- apps.gitlab.com
- portcullis.dev
{{- end }}
{{- if .Values.harbor.enabled }}
- harbor.harbor-operator.io
{{- end }}
{{- end }}

{{- /* What the API server calls the webhooks with: the Service and both configurations go by this certificate. */}}
{{- define "portcullis.certificate" -}}
portcullis-webhook
{{- end }}

{{- /* The metadata of a pod template, and the part of its spec that is the same for all pods. */}}
{{- define "portcullis.pod" -}}
metadata:
  labels:
    {{- include "portcullis.labels" .name | nindent 4 }}
    {{- with .root.Values.pods.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .root.Values.pods.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  serviceAccountName: {{ .account }}
  {{- with .root.Values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ . }}
    {{- end }}
  {{- end }}
  {{- with include "portcullis.priorityClass" .root }}
  priorityClassName: {{ . }}
  {{- end }}
  securityContext:
    {{- include "portcullis.podSecurityContext" .root | nindent 4 }}
  {{- with .root.Values.pods.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .root.Values.pods.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .root.Values.pods.affinity }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{- /* The start of the container of every pod. */}}
{{- define "portcullis.container" -}}
name: manager
image: {{ include "portcullis.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
{{- $restricted := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
{{- $own := mergeOverwrite $restricted (deepCopy (.Values.pods.containerSecurityContext | default dict)) }}
{{- $effective := mergeOverwrite (include "portcullis.podSecurityContext" . | fromYaml) $own }}
{{- if and $effective.runAsNonRoot (eq (toString $effective.runAsUser) "0") }}
{{- fail "pods: the kubelet starts no container with runAsUser 0 and runAsNonRoot; the operator runs as any other user" }}
{{- end }}
securityContext:
  {{- toYaml $own | nindent 2 }}
{{- end }}

{{- define "portcullis.podSecurityContext" -}}
{{- $restricted := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- toYaml (mergeOverwrite $restricted (deepCopy (.Values.pods.securityContext | default dict))) }}
{{- end }}

{{- define "portcullis.priorityClass" -}}
{{- if .Values.priorityClass.create }}portcullis{{ else }}{{ .Values.priorityClass.name }}{{ end }}
{{- end }}

{{- /* The roles of a generated file, in the namespace of the release and bound to ServiceAccounts. Without the GitLab kinds
     nothing is applied in other namespaces, so a ClusterRole needs cluster to be true. */}}
{{- define "portcullis.roles" -}}
{{- range splitList "---\n" (.root.Files.Get .file) }}
{{- $role := fromYaml . }}
{{- if or (eq (toString $role.kind) "Role") (and $role.kind (or $.cluster $.root.Values.gitlab.enabled)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $role.kind }}
metadata:
  name: {{ $role.metadata.name }}
  {{- if eq $role.kind "Role" }}
  namespace: {{ $.root.Release.Namespace }}
  {{- end }}
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
rules:
  {{- toYaml $role.rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $role.kind }}Binding
metadata:
  name: {{ $role.metadata.name }}
  {{- if eq $role.kind "Role" }}
  namespace: {{ $.root.Release.Namespace }}
  {{- end }}
  labels:
    {{- include "portcullis.labels" "portcullis" | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $role.kind }}
  name: {{ $role.metadata.name }}
subjects:
  {{- range $.accounts | default (list $.account) }}
  - kind: ServiceAccount
    name: {{ . }}
    namespace: {{ $.root.Release.Namespace }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
