apiVersion: v1
kind: ConfigMap
metadata: {name: lib}
data: {size: "{{ .Values.size }}"}
