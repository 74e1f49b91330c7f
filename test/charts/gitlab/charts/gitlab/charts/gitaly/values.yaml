enabled: true
annotations: {}
nodeSelector: {}
replicas: 1
[%- if since "10.7.0" %]
storagePathFormat: ""
[%- end %]
persistence:
  enabled: true
  size: 1Gi
  accessMode: ReadWriteOnce
  storageClass: null
resources:
  requests:
    cpu: 10m
    memory: 32Mi
