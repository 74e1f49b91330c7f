apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata:
  name: web
spec:
  secrets:
    - name: token
      generators: [{type: dice, key: token}]
