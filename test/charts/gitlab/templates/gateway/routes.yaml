{{- if .Values.global.gatewayApi.enabled }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "gitlab.release" . }}-webservice-default
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  parentRefs:
    {{- include "gitlab.gateway.parentRef" . | nindent 4 }}
      sectionName: gitlab-web
  hostnames:
    - {{ include "gitlab.host" (dict "root" . "name" "gitlab") }}
  rules:
    - backendRefs:
        - name: {{ include "gitlab.release" . }}-webservice-default
          port: 8181
[%- if before "10.2.0" %]
      {{- $limited := list (dict "timeouts" (dict "request" "15s" "backendRequest" "15s")) }}
      {{- $rules := dig "default" "gatewayRoute" "rules" $limited (.Values.gitlab.webservice.deployments | default dict) }}
      timeouts: {{ toJson (first $rules).timeouts }}
      {{- with (first $rules).matches }}
      matches: {{ toJson . }}
      {{- end }}
[%- end %]
{{- if and (eq (include "gitlab.gateway.managed" .) "true") .Values.global.hosts.https .Values.global.gatewayApi.httpToHttpsRedirect }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "gitlab.release" . }}-https-redirect
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  parentRefs:
    {{- include "gitlab.gateway.parentRef" . | nindent 4 }}
      sectionName: http
  rules:
    - filters:
        - type: RequestRedirect
          requestRedirect:
            scheme: https
            statusCode: 301
{{- end }}
{{- end }}
