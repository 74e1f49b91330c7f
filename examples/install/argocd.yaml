# Installs the operator with Argo CD. See docs/operator/install.md.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: portcullis
  namespace: argocd
  finalizers: [resources-finalizer.argocd.argoproj.io]
spec:
  project: default
  source:
    repoURL: registry.example.com/charts
    chart: portcullis
    targetRevision: 0.0.0-snapshot
    helm:
      valuesObject:
        gitlab: {enabled: true}
        harbor: {enabled: true}
        image: {registry: registry.example.com}
  destination:
    server: https://kubernetes.default.svc
    namespace: portcullis-system
  syncPolicy:
    automated: {prune: true}
    syncOptions: [CreateNamespace=true, ServerSideApply=true]
