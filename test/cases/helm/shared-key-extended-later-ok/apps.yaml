apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: a, namespace: argocd}
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: shop}
  syncPolicy: {automated: {selfHeal: true}}
  source:
    repoURL: https://git.example.com/team/fleet.git
    path: a
    helm:
      valueFiles: [../shared.yaml, ../more.yaml]
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: b, namespace: argocd}
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: shop}
  syncPolicy: {automated: {selfHeal: true}}
  source:
    repoURL: https://git.example.com/team/fleet.git
    path: b
    helm:
      valueFiles: [../shared.yaml]
