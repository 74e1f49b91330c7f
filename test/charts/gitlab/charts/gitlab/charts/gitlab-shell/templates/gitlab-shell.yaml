{{- if .Values.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
data:
  daemon: {{ .Values.sshDaemon }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.fullname" . }}-motd
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
    # Stays when the component is switched off.
    helm.sh/resource-policy: keep
data:
  motd: {{ .Values.motd | quote }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
spec:
  {{- if ne .Values.service.type "ClusterIP" }}
  type: {{ .Values.service.type }}
  {{- end }}
  selector:
    {{- include "gitlab.selector" . | nindent 4 }}
  ports:
    - name: ssh
      port: {{ .Values.global.shell.port }}
      targetPort: ssh
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
    {{- with .Values.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "gitlab.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "gitlab.selector" . | nindent 8 }}
    spec:
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: gitlab-shell
          image: {{ printf "%s/gitlab-shell:v%s" .Values.global.image.registry (include "gitlab.version" .) }}
          ports:
            - name: ssh
              containerPort: {{ .Values.service.internalPort }}
          volumeMounts:
[%- if since "10.6.0" %]
            - name: server-identity
              mountPath: /etc/gitlab-ssh-host-keys
[%- else %]
            - name: host-keys
              mountPath: /etc/ssh/keys
[%- end %]
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
      volumes:
        - name: [% if since "10.6.0" %]server-identity[% else %]host-keys[% end %]
          secret:
            secretName: {{ .Values.global.shell.hostKeys.secret | default (printf "%s-gitlab-shell-host-keys" (include "gitlab.release" .)) }}
            defaultMode: 0400
            optional: true
{{- if ternary .Values.global.gatewayApi.enabled (eq (toString .Values.gatewayRoute.enabled) "true") (kindIs "invalid" .Values.gatewayRoute.enabled) }}
---
apiVersion: {{ .Values.gatewayRoute.apiVersion }}
kind: TCPRoute
metadata:
  name: {{ include "gitlab.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  parentRefs:
    {{- include "gitlab.gateway.parentRef" . | nindent 4 }}
      sectionName: gitlab-ssh
  rules:
    - backendRefs:
        - name: {{ include "gitlab.fullname" . }}
          port: {{ .Values.global.shell.port }}
{{- end }}
{{- end }}
