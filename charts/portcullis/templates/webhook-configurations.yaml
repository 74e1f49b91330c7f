{{- $gated := include "portcullis.gated" . | fromYamlArray }}
{{- if or $gated .Values.releases.enabled }}
{{- $root := . }}
{{- $optional := list }}
{{- if and .Values.gitlab.enabled .Values.webhooks.configMaps }}
{{- $optional = append $optional (.Files.Get "files/configmap-webhook.yaml" | fromYaml) }}
{{- end }}
{{- if .Values.releases.enabled }}
{{- $optional = append $optional (.Files.Get "files/release-webhook.yaml" | fromYaml) }}
{{- end }}
{{- range splitList "---\n" (.Files.Get "files/webhooks.yaml") }}
{{- $configuration := fromYaml . }}
{{- if $configuration.kind }}
{{- $entries := list }}
{{- range $configuration.webhooks }}
{{- if has (first (first .rules).apiGroups) $gated }}
{{- $entries = append $entries . }}
{{- else if and $root.Values.releases.enabled (eq (first (first .rules).apiGroups) "portcullis.dev") }}
{{- /* Without the GitLab kinds, the pods that check releases check policies too. */}}
{{- $_ := set .clientConfig.service "name" "portcullis-releases" }}
{{- $entries = append $entries . }}
{{- end }}
{{- end }}
{{- range $optional }}
{{- if eq $configuration.kind .kind }}
{{- $entries = concat $entries .webhooks }}
{{- end }}
{{- end }}
{{- if $entries }}
{{- range $entries }}
{{- $_ := set .clientConfig.service "namespace" $root.Release.Namespace }}
{{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: {{ $configuration.kind }}
metadata:
  name: {{ $configuration.metadata.name }}
  labels:
    {{- include "portcullis.labels" "portcullis-webhooks" | nindent 4 }}
  annotations:
    {{- toYaml $configuration.metadata.annotations | nindent 4 }}
    {{- if $root.Values.certManager.enabled }}
    cert-manager.io/inject-ca-from: {{ $root.Release.Namespace }}/{{ include "portcullis.certificate" $root }}
    {{- end }}
webhooks:
  {{- toYaml $entries | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
