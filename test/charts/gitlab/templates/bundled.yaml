[%- if before "10.0.0" %]
{{- /* Naming an external server does not turn the bundled one off. */}}
{{- $servers := dict "postgresql" .Values.postgresql.install "redis-master" .Values.redis.install "minio" .Values.global.minio.enabled }}
{{- range $name, $installed := $servers }}
{{- if $installed }}
---
apiVersion: apps/v1
kind: {{ ternary "Deployment" "StatefulSet" (eq $name "minio") }}
metadata:
  name: {{ include "gitlab.release" $ }}-{{ $name }}
  namespace: {{ $.Release.Namespace }}
spec:
  selector:
    matchLabels: {app: {{ $name }}, release: {{ $.Release.Name }}}
  template:
    metadata:
      labels: {app: {{ $name }}, release: {{ $.Release.Name }}}
    spec:
      containers:
        - name: server
          image: {{ $.Values.global.image.registry }}/{{ $name }}:1
          resources:
            requests: {cpu: 10m, memory: 16Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gitlab.release" $ }}-{{ $name }}{{ ternary "-svc" "" (eq $name "minio") }}
  namespace: {{ $.Release.Namespace }}
spec:
  selector: {app: {{ $name }}, release: {{ $.Release.Name }}}
  ports:
    - port: {{ get (dict "postgresql" 5432 "redis-master" 6379 "minio" 9000) $name }}
{{- end }}
{{- end }}
[%- end %]
