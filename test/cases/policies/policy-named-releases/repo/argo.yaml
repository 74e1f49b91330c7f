apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: shop}
  source:
    repoURL: https://charts.example.com
    chart: web
    targetRevision: 1.0.0
    helm:
      parameters:
        - {name: alpha.tag, value: latest}
---
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: stages, namespace: argocd}
spec:
  generators:
    - list: {elements: [{stage: dev, tag: latest}, {stage: live, tag: v2}]}
  template:
    metadata: {name: "web-{{stage}}"}
    spec:
      project: default
      destination: {name: in-cluster, namespace: "{{stage}}"}
      source:
        repoURL: https://charts.example.com
        chart: web
        targetRevision: 1.0.0
        helm:
          valuesObject:
            alpha: {tag: "{{tag}}"}
