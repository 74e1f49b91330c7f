{{- $host := include "gitlab.host" (dict "root" . "name" "registry") }}
{{- if dig "ingress" "enabled" .Values.global.ingress.enabled .Values.AsMap }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  {{- if .Values.global.ingress.configureCertmanager }}
  annotations:
    cert-manager.io/issuer: {{ .Release.Name }}-issuer
  {{- end }}
spec:
  {{- if ne (toString .Values.global.ingress.class) "none" }}
  ingressClassName: {{ .Values.global.ingress.class | default (printf "%s-nginx" .Release.Name) }}
  {{- end }}
  tls:
    - secretName: {{ include "gitlab.ingress.certificate" (dict "root" . "name" "registry") }}
      hosts: [{{ $host }}]
  rules:
    - host: {{ $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ include "gitlab.fullname" . }}, port: {number: 5000}}
{{- end }}
[%- if before "10.4.0" %]
{{- if .Values.global.gatewayApi.enabled }}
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
    {{- include "gitlab.gateway.parentRef" . | nindent 4 }}
      sectionName: registry-web
  hostnames: [{{ $host }}]
  rules:
    - backendRefs:
        - {name: {{ include "gitlab.fullname" . }}, port: 5000}
{{- end }}
[%- end %]
