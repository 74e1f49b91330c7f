{{- if .Values.global.ingress.enabled }}
{{- if .Capabilities.APIVersions.Has "networking.k8s.io/v1" }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "gitlab.release" . }}-webservice-default
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
    {{- if .Values.global.ingress.configureCertmanager }}
    cert-manager.io/issuer: {{ .Release.Name }}-issuer
    {{- end }}
    {{- with .Values.global.ingress.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- if ne (toString .Values.global.ingress.class) "none" }}
  ingressClassName: {{ .Values.global.ingress.class | default (printf "%s-nginx" .Release.Name) }}
  {{- end }}
  tls:
    - secretName: {{ include "gitlab.ingress.certificate" (dict "root" . "name" "gitlab") }}
      hosts:
        - {{ include "gitlab.host" (dict "root" . "name" "gitlab") }}
  rules:
    - host: {{ include "gitlab.host" (dict "root" . "name" "gitlab") }}
      http:
        paths:
[%- if before "10.2.0" %]
          - path: {{ dig "default" "ingress" "path" "/" (.Values.gitlab.webservice.deployments | default dict) }}
[%- else %]
          - path: /
[%- end %]
            pathType: Prefix
            backend:
              service:
                name: {{ include "gitlab.release" . }}-webservice-default
                port:
                  number: 8181
{{- end }}
{{- end }}
