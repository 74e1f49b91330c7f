apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: web, namespace: argocd}
spec:
  generators: [{clusters: {}}]
  template:
    metadata: {name: "web-{{name}}"}
    spec:
      project: default
      destination: {name: "{{name}}", namespace: web}
      source:
        repoURL: https://git.example.com/team/fleet.git
        path: repo/wbe
        helm:
          valueFiles: ["env/{{name}}.yaml"]
