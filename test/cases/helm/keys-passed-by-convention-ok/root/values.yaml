home: argocd
