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
      {{- end }}
{{- end }}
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
{{- range $app := list "kas" "gitlab-exporter" }}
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
