{{- if and .Values.refuseUpgrade .Release.IsUpgrade }}{{ fail "this release cannot be upgraded" }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {tier: {{ .Values.tier | quote }}}
  template:
    metadata:
      labels: {tier: {{ .Values.tier | quote }}}
    spec:
      containers:
        - name: web
          image: registry.example.com/web:1
          env:
            - {name: GREETING, value: {{ required "greeting is required" .Values.greeting }}}
            - {name: LOGIN, value: {{ .Values.password | quote }}}
          resources:
            limits: {memory: {{ .Values.memory }}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  {{- if .Values.service.headless }}
  clusterIP: None
  {{- end }}
  selector: {tier: {{ .Values.tier | quote }}}
  ports: [{name: http, port: {{ .Values.service.port }}}]
{{- if .Values.settings.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
immutable: {{ .Values.settings.immutable }}
data: {greeting: {{ .Values.greeting | quote }}}
{{- end }}
{{- if .Values.migration.enabled }}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migration}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: migrate, image: "registry.example.com/web:{{ .Values.migration.tag }}"}]
{{- end }}
