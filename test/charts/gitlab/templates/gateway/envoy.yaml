[%- if since "10.4.0" %]
{{- $gateway := .Values.global.gatewayApi }}
{{- $configure := and $gateway.enabled (eq (include "gitlab.gateway.configureEnvoy" .) "true") }}
{{- if and $configure (eq (include "gitlab.gateway.classEnabled" .) "true") }}
{{- $proxy := .Values.gatewayApiResources.envoy.proxy }}
{{- /* Takes a key out of the values while it renders. */}}
{{- $_ := unset $proxy "comment" }}
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyProxy
metadata:
  name: {{ include "gitlab.release" . }}-envoy-proxy
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  provider:
    type: Kubernetes
    kubernetes:
      envoyDeployment:
        {{- toYaml $proxy | nindent 8 }}
{{- end }}
{{- /* A policy and the Gateway it targets must share a namespace. */}}
{{- $here := or (not $gateway.gatewayRef.namespace) (eq $gateway.gatewayRef.namespace .Release.Namespace) }}
{{- if and $configure $here .Values.gatewayApiResources.envoy.clientTrafficPolicy.enabled }}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata:
  name: {{ include "gitlab.release" . }}-client-traffic
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: Gateway
      name: {{ $gateway.gatewayRef.name | default (printf "%s-gw" (include "gitlab.release" .)) }}
  path:
    escapedSlashesAction: KeepUnchanged
  connection:
    bufferLimit: {{ .Values.gatewayApiResources.envoy.clientTrafficPolicy.connectionBufferLimit | int }}
{{- end }}
[%- else %]
{{- $gateway := .Values.global.gatewayApi }}
{{- if and $gateway.enabled $gateway.installEnvoy }}
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata:
  name: {{ include "gitlab.release" . }}-webservice-ctp
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: Gateway
      name: {{ $gateway.gatewayRef.name | default (printf "%s-gw" (include "gitlab.release" .)) }}
  path:
    escapedSlashesAction: KeepUnchanged
{{- end }}
[%- end %]
