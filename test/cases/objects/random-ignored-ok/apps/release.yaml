apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: web
  namespace: argocd
spec:
  project: default
  destination:
    server: https://kubernetes.default.svc
    namespace: web
  source:
    repoURL: https://git.example.com/fleet.git
    targetRevision: main
    path: charts/web
  ignoreDifferences: [{kind: Secret, jsonPointers: [/data]}]
  syncPolicy:
    automated: {prune: true, selfHeal: true}
