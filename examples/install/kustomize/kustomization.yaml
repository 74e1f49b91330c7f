# Installs the operator with Kustomize. See docs/operator/install.md.
# For another namespace, also change the role bindings and the webhooks' Service.
resources:
  - ../../../config/default
images:
  # The GitLab kinds are enabled, so the image portcullis would exit at start.
  - name: portcullis
    newName: registry.example.com/portcullis-gitlab
    newTag: 0.0.0-snapshot
