apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: store
  namespace: argocd
  finalizers: [resources-finalizer.argocd.argoproj.io]
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: store}
  syncPolicy:
    automated: {prune: true}
    syncOptions: [CreateNamespace=true]
  source:
    repoURL: https://git.example.com/fleet.git
    targetRevision: main
    path: store
    kustomize:
      namespace: store
