apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: Node, metadata: {name: web}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: web}}
  - {apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}
  - {apiVersion: v1, kind: Secret, metadata: {name: web, labels: {owner: helm, name: web}}}
  - {apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: web}, spec: {suspend: true}}
  - {apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmChart, metadata: {name: gitlab-web}}
  - {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: web}, provisioner: example.com/none}
  - apiVersion: harbor.harbor-operator.io/v1alpha1
    kind: Project
    metadata: {name: web}
    spec: {harborConnectionRef: {name: harbor}, public: false}
  - apiVersion: v1
    kind: PersistentVolume
    metadata: {name: web}
    spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /data}}
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: web}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - apiVersion: v1
    kind: Pod
    metadata: {name: web, labels: {job-name: web, app.kubernetes.io/part-of: portcullis}}
    spec:
      containers: &containers [{name: web, image: web}]
  - apiVersion: batch/v1
    kind: Job
    metadata: {name: web}
    spec: {template: {spec: {restartPolicy: Never, containers: *containers}}}
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      paused: true
      selector: {matchLabels: {app: web}}
      template: &template {metadata: {labels: {app: web}}, spec: {containers: *containers}}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: web}
    spec: {serviceName: web, selector: {matchLabels: {app: web}}, template: *template}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
