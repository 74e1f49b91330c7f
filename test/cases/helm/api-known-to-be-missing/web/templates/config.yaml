apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Chart.Name }}
data:
  {{- range list "a" "b" }}{{ if not (printf "%s.example.com/v1" . | $.Capabilities.APIVersions.Has) }}{{ fail "install the CRDs" }}{{ end }}{{ end }}
