- id: portcullis
  name: portcullis validate
  description: Checks what a commit changes in the Helm releases and resources that use its files.
  # A script, since language golang builds without the tag that adds the GitLab kinds. It needs Go.
  language: script
  entry: ci/pre-commit.sh validate
  files: \.(ya?ml|json|tpl)$
  # pre-commit passes no deleted file, and would skip a commit that only deletes.
  always_run: true
  # Resources are checked with those they refer to.
  require_serial: true
