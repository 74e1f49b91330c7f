gitlab:
  enabled: true
releases:
  enabled: true
image:
  registry: registry.example.com:5000/mirror
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullSecrets: [registry]
manager:
  args: [--concurrency=16, "--zap-log-level=debug"]
  resources:
    limits:
      cpu: 2
webhooks:
  replicas: 3
  renderWorkers: 1
  configMaps: true
  admitUncheckedDryRuns: true
  ports:
    webhook: 10250
  startupProbe:
    failureThreshold: 30
  readinessProbe:
    timeoutSeconds: 5
  volumes:
    - name: client-ca
      secret:
        secretName: client-ca
  volumeMounts:
    - name: client-ca
      mountPath: /etc/client-ca
  resources:
    requests:
      memory: 1Gi
env:
  - name: DYNAMIC_CHART_REPOSITORY
    valueFrom:
      secretKeyRef:
        name: chart-repository
        key: url
  - name: ENABLE_DYNAMIC_CHART_PULL
    value: "true"
watchNamespaces: [team-a, team-b]
releaseServiceAccount: gitlab
certManager:
  enabled: true
pods:
  securityContext:
    runAsUser: 1000
    fsGroup: 1000
  containerSecurityContext:
    runAsGroup: 1000
  volumes:
    - name: company-ca
      configMap:
        name: company-ca
  volumeMounts:
    - name: company-ca
      mountPath: /etc/company-ca
  labels:
    team: platform
  annotations:
    example.com/note: "1"
  nodeSelector:
    kubernetes.io/os: linux
  tolerations:
    - key: node-role.kubernetes.io/control-plane
      effect: NoSchedule
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 1
          preference:
            matchExpressions:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
networkPolicy:
  apiServer:
    - ipBlock:
        cidr: 10.0.0.10/32
monitoring:
  serviceMonitor:
    create: true
    labels:
      release: prometheus
  alerts:
    create: true
  dashboard:
    create: true
harbor:
  enabled: true
