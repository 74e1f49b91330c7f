apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data: {host: {{ required "host must be set" .Values.host }}}
