apiVersion: v1
kind: ConfigMap
metadata: {name: shop}
data: {host: {{ required "host must be set" .Values.host }}}
