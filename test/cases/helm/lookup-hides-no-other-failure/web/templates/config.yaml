apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Chart.Name }}
data:
  id: {{ (lookup "v1" "Namespace" "" "kube-system").metadata.uid }}
