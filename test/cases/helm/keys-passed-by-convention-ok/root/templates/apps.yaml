{{- range list "web" "api" }}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: "{{ . }}", namespace: {{ $.Values.home }} }
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  source:
    repoURL: https://git.example.com/team/fleet.git
    path: {{ . }}
    helm: {parameters: [{name: global.host, value: x}], valuesObject: {{ toJson $.Values }} }
{{- end }}
