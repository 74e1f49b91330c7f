# Everything of the operator but the definitions and the role of the GitLab kinds, which
# `task install_v2alpha1_crds` installs.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../manager
  - ../network
  - ../rbac
  - ../webhook
# The image of the manager, which must have the GitLab kinds, as portcullis-gitlab does. `task deploy_operator IMG=NAME:TAG` sets it without an edit here; an overlay of yours does it
# with an entry of the same name.
images:
  - name: portcullis
    newTag: latest
