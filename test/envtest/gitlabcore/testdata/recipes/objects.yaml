{{- /* Objects that the published charts render for the recipes, and that the stand-in lacks. */}}
{{- if and .Values.global.pages.enabled .Values.global.ingress.enabled }}
{{- $host := .Values.global.pages.host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}-gitlab-pages
  labels: {app: gitlab-pages, release: {{ .Release.Name }}}
spec:
  ingressClassName: {{ .Values.global.ingress.class }}
  tls:
    - hosts: ["{{ $host }}", "*.{{ $host }}"]
      secretName: {{ index .Values.gitlab "gitlab-pages" "ingress" "tls" "secretName" }}
  rules:
    - host: "*.{{ $host }}"
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ .Release.Name }}-gitlab-pages, port: {number: 8090}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-gitlab-pages
  labels: {app: gitlab-pages, release: {{ .Release.Name }}}
spec:
  selector: {app: gitlab-pages, release: {{ .Release.Name }}}
  ports: [{name: http, port: 8090}]
{{- end }}
{{- if .Values.global.ingress.configureCertmanager }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-certmanager-issuer
  namespace: {{ .Release.Namespace }}
rules:
  - {apiGroups: [cert-manager.io], resources: [issuers], verbs: [get, create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-certmanager-issuer
  namespace: {{ .Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-certmanager-issuer}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-certmanager-issuer, namespace: {{ .Release.Namespace }}}
{{- end }}
