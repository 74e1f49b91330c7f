apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Chart.Name }}
data:
  {{- if gt (int .Capabilities.KubeVersion.Minor) 34 }}{{ fail "too new" }}{{ end }}
