{{- if and .Values.global.gatewayApi.enabled (eq (include "gitlab.gateway.classEnabled" .) "true") }}
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ include "gitlab.gateway.className" . }}
  # A cluster-scoped object that names a namespace all the same.
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  controllerName: {{ .Values.gatewayApiResources.class.controllerName }}
  {{- if eq (include "gitlab.gateway.configureEnvoy" .) "true" }}
  parametersRef:
    group: gateway.envoyproxy.io
    kind: EnvoyProxy
    name: {{ include "gitlab.release" . }}-envoy-proxy
    namespace: {{ .Release.Namespace }}
  {{- end }}
{{- end }}
