apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata:
  name: gitlab
spec:
  version:
    type: Static
    version: 10.4.1
  upgrade:
    window:
      schedule: "0 2 30 2 *"
      duration: 2d
      timeZone: Berlin
