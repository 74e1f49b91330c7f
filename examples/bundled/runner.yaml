# Takes over the Runner that GitLab's chart bundled. See docs/gitlab/from-helm.md.
fullnameOverride: gitlab-gitlab-runner
gitlabUrl: https://gitlab.example.com
rbac: {create: true}
serviceAccount: {create: true}
podSecurityContext:
  seccompProfile: {type: RuntimeDefault}
runners:
  secret: gitlab-gitlab-runner-secret
  locked: false
  config: |
    [[runners]]
      [runners.kubernetes]
      image = "ubuntu:22.04"
