[%- if before "10.4.0" %]
{{- /* The other workloads and Jobs of the published charts. Later versions leave them out, which keeps their releases small. */}}
{{- define "gitlab.plainPod" }}
metadata:
  labels: {app: {{ .app }}, release: {{ .root.Release.Name }}}
spec:
  restartPolicy: {{ .restart }}
  containers:
    - name: {{ .app }}
      image: {{ .root.Values.global.image.registry }}/{{ .app }}:1
      resources:
        requests: {cpu: 10m, memory: 16Mi}
      {{- if eq .app "kas" }}
      ports: [{containerPort: 8150}, {containerPort: 8154}, {containerPort: 8155}]
      volumeMounts: [{name: config, mountPath: /etc/kas}]
  volumes:
    - name: config
      projected:
        sources:
          - configMap: {name: {{ include "gitlab.release" .root }}-kas}
      {{- else if eq .app "praefect" }}
      volumeMounts: [{name: config, mountPath: /etc/gitaly/templates}, {name: secrets, mountPath: /etc/gitlab-secrets/praefect}]
  volumes:
    - name: config
      configMap: {name: {{ include "gitlab.release" .root }}-praefect}
    - name: secrets
      secret:
        secretName: {{ .root.Values.global.praefect.dbSecret.secret | default (printf "%s-praefect-dbsecret" .root.Release.Name) }}
        items: [{key: secret, path: db_password}]
      {{- end }}
{{- end }}
{{- if .Values.global.kas.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.release" . }}-kas
  namespace: {{ .Release.Namespace }}
data:
  # No container declares 8153.
  config.yaml: |
    agent: {listen: {address: ":8150"}, kubernetes_api: {listen: {address: ":8154"}}}
    api: {listen: {address: ":8153"}}
    private_api: {listen: {address: ":8155"}}
    gitlab: {address: "http://{{ include "gitlab.release" . }}-webservice-default.{{ .Release.Namespace }}.svc:8181"}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gitlab.release" . }}-kas
  namespace: {{ .Release.Namespace }}
spec:
  selector: {app: kas, release: {{ .Release.Name }}}
  ports:
    - {name: external-api, port: 8150, targetPort: 8150}
    - {name: internal-api, port: 8153, targetPort: 8153}
    - {name: k8s-api, port: 8154, targetPort: 8154}
{{- end }}
{{- if .Values.global.praefect.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gitlab.release" . }}-praefect
  namespace: {{ .Release.Namespace }}
  labels: {app: praefect}
data:
  config.toml.tpl: |
    [database]
    host = '{{ .Values.global.praefect.psql.host | default (include "gitlab.psql.host" .) }}'
    dbname = 'praefect'
{{- end }}
{{- $running := dict "kas" .Values.global.kas.enabled "gitlab-exporter" true "gitlab-pages" .Values.global.pages.enabled "praefect" .Values.global.praefect.enabled }}
{{- range $app, $enabled := $running }}
{{- if $enabled }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "gitlab.release" $ }}-{{ $app }}
  namespace: {{ $.Release.Namespace }}
spec:
  selector:
    matchLabels: {app: {{ $app }}, release: {{ $.Release.Name }}}
  template:
    {{- include "gitlab.plainPod" (dict "root" $ "app" $app "restart" "Always") | indent 4 }}
{{- end }}
{{- end }}
{{- $hooks := dict "gitlab-upgrade-check" "pre-upgrade" }}
{{- if and (index .Values "shared-secrets" "enabled") (not .Values.global.ingress.configureCertmanager) (not .Values.global.ingress.tls.secretName) }}
{{- $_ := set $hooks "shared-secrets-selfsign" "pre-install,pre-upgrade" }}
{{- end }}
{{- range $app, $events := $hooks }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "gitlab.release" $ }}-{{ $app }}
  namespace: {{ $.Release.Namespace }}
  annotations:
    "helm.sh/hook": {{ $events }}
    "helm.sh/hook-delete-policy": hook-succeeded,before-hook-creation
spec:
  template:
    {{- include "gitlab.plainPod" (dict "root" $ "app" $app "restart" "Never") | indent 4 }}
{{- end }}
[%- if before "10.0.0" %]
{{- if .Values.global.minio.enabled }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "gitlab.release" . }}-minio-create-buckets
  namespace: {{ .Release.Namespace }}
  labels: {app: minio}
spec:
  template:
    {{- include "gitlab.plainPod" (dict "root" . "app" "minio-buckets" "restart" "Never") | indent 4 }}
{{- end }}
[%- end %]
[%- end %]
