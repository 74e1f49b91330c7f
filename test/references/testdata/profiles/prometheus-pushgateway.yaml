serviceAccount:
  create: false
  name: metrics-pusher # reference
service:
  targetPort: 9091 # reference
persistentVolume:
  enabled: true
  existingClaim: pushed-metrics # reference
route:
  main:
    enabled: true
    parentRefs:
      - name: public-gateway # reference
        namespace: network # reference
        sectionName: websecure # reference
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: metrics-pusher, namespace: apps}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: pushed-metrics, namespace: apps}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
