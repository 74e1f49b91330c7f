- id: portcullis
  name: portcullis validate
  description: Checks the Helm releases and resources that use the changed files.
  # A script, since language golang builds without the tag that adds the GitLab kinds. It needs Go.
  language: script
  entry: ci/pre-commit.sh validate
  files: \.(ya?ml|json|tpl)$
  # Resources are checked with those they refer to.
  require_serial: true
