{{- with .Values.uploads }}
{{- if .enabled }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .name }}
  annotations:
    example.com/holds: uploads
    {{- if .keep }}
    helm.sh/resource-policy: keep
    {{- end }}
    {{- if .hook }}
    helm.sh/hook: pre-install,pre-upgrade
    {{- end }}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: {{ .class }}
  resources:
    requests: {storage: {{ .size }}}
{{- end }}
{{- end }}
{{- if .Values.database.enabled }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: database}
spec:
  serviceName: {{ .Values.database.service }}
  selector:
    matchLabels: {tier: database}
  template:
    metadata:
      labels: {tier: database}
    spec:
      containers:
        - name: database
          image: registry.example.com/database:1
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: {{ .Values.database.size }}}
{{- end }}
