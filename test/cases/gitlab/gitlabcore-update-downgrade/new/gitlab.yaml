apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod}
spec:
  version: {type: Static, version: 10.4.1}
  hostname: gitlab.example.com
  chart:
    values:
      global: {gitlabVersion: 19.2.1}
