apiVersion: v1
kind: ConfigMap
metadata: {name: hosts}
data:
  db: "{{ .Values.db.host }}"
  {{- range .Values.hosts }}
  {{ .name }}: "{{ .timeout }}"
  {{- end }}
