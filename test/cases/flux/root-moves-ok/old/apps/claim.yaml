apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: '${claim}', namespace: shop}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
