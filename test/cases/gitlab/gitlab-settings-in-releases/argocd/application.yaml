apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: gitlab, namespace: argocd}
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: forge}
  syncPolicy: {syncOptions: [CreateNamespace=true]}
  source:
    repoURL: https://charts.example.com
    chart: gitlab
    targetRevision: 10.3.0
    helm:
      parameters:
        - {name: global.psql.host, value: pg.example.com}
        - {name: global.time_zone, value: Europe/Berln}
