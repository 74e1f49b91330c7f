# Takes over the cert-manager that GitLab's chart bundled. See docs/gitlab/from-helm.md.
nameOverride: certmanager
fullnameOverride: gitlab-certmanager
crds: {enabled: true, keep: true}
config: {enableGatewayAPI: true}  # only with chart 10
