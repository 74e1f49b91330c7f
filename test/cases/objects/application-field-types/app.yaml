apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  project: default
  prometheus: {}
  destination: {name: in-cluster, namespace: web}
  source:
    repoURL: https://git.example.com/acme/fleet
    path: web
    helm:
      values: {a: 1}
      parameters: [{name: a, value: 2}]
