{{- /* As in the published chart, these routes ignore the global certificate and the global Gateway. */}}
{{- $host := .Values.global.openbao.host | default (include "gitlab.host" (dict "root" . "name" "openbao")) }}
{{- if ternary .Values.global.ingress.enabled .Values.ingress.enabled (kindIs "invalid" .Values.ingress.enabled) }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  {{- if .Values.ingress.configureCertmanager }}
  annotations:
    cert-manager.io/issuer: {{ .Release.Name }}-issuer
  {{- end }}
spec:
  {{- if ne (toString .Values.global.ingress.class) "none" }}
  ingressClassName: {{ .Values.global.ingress.class | default (printf "%s-nginx" .Release.Name) }}
  {{- end }}
  tls:
    - hosts: [{{ quote $host }}]
      secretName: {{ .Values.ingress.tls.secretName | default (printf "%s-openbao-tls" .Release.Name) }}
  rules:
    - host: {{ $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "gitlab.fullname" . }}
                port: {number: 8200}
{{- end }}
{{- if ternary .Values.global.gatewayApi.enabled .Values.gatewayRoute.enabled (kindIs "invalid" .Values.gatewayRoute.enabled) }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  parentRefs:
    - name: {{ .Values.gatewayRoute.gatewayName | default "gateway" }}
      sectionName: openbao-web
  hostnames: [{{ quote $host }}]
  rules:
    - backendRefs:
        - name: {{ include "gitlab.fullname" . }}
          port: 8200
{{- end }}
