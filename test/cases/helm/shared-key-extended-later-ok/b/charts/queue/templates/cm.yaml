apiVersion: v1
kind: ConfigMap
metadata: {name: queue}
data: {size: "{{ .Values.size }}"}
