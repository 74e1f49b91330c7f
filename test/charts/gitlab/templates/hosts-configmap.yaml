# Two objects in one file, the second without a namespace.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.release" . }}-hosts
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
data:
  gitlab: {{ include "gitlab.host" (dict "root" . "name" "gitlab") | quote }}
  registry: {{ include "gitlab.host" (dict "root" . "name" "registry") | quote }}
  kas: {{ include "gitlab.host" (dict "root" . "name" "kas") | quote }}
  ssh: {{ .Values.global.hosts.ssh | default (include "gitlab.host" (dict "root" . "name" "gitlab")) | quote }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.release" . }}-gitlab-chart-info
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  creationTimestamp: null
data:
  edition: {{ .Values.global.edition }}
  gitlabVersion: {{ include "gitlab.version" . | quote }}
  gitlabChartVersion: {{ .Chart.Version | quote }}
  kubeVersion: {{ .Capabilities.KubeVersion.Version | quote }}
  isInstall: {{ .Release.IsInstall | quote }}
  revision: {{ .Release.Revision | quote }}
  # A float64 prints as 1e+06 here, an int64 as 1000000.
  maxRequestsPerDay: "{{ .Values.global.appConfig.maxRequestsPerDay }}"
  {{- with .Values.global.appConfig.initialDefaults }}
  signupEnabled: {{ .signupEnabled | toString | quote }}
  {{- end }}
