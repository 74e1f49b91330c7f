apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  labels: {team: $(TEAM)}
data: {team: a b}
