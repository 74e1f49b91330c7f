apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  source:
    repoURL: https://git.example.com/team/fleet.git
    path: web
    helm: {}
# {{ .Values.domain }}
