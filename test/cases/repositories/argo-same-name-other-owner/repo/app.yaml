apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: web
  namespace: argocd
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  source:
    repoURL: https://git.example.com/shop/fleet.git
    targetRevision: HEAD
    path: repo/web
    helm:
      parameters:
      - name: tag
        value: $ARGOCD_APP_REVISION
