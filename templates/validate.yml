# A GitLab CI component: shows findings at their lines in the merge request, and what the merge request changes.
spec:
  inputs:
    paths:
      description: Files and directories to check, separated by spaces
      default: .
    charts:
      description: Directory with the charts that the resources use; by default the directory charts, if there is one
      default: ""
    flags:
      description: Further flags for validate, such as --pull
      default: ""
    base:
      description: >-
        Revision to compare with; by default the target of the merge request, or the default branch.
        "none" checks everything
      default: ""
    comment:
      description: Keep the diff in one comment; needs a token with the api scope in the unprotected variable PORTCULLIS_TOKEN
      type: boolean
      default: false
    stage:
      description: Stage of the job
      default: test
    repository:
      description: Git URL of Portcullis
      default: $CI_SERVER_PROTOCOL://gitlab-ci-token:$CI_JOB_TOKEN@$CI_SERVER_FQDN/portcullis-operator/portcullis.git
    version:
      description: Branch, tag or commit of Portcullis; "latest" is its default branch
      default: latest
    image:
      description: Image of the job; it needs Go, Git and Bash
      default: golang:1.27
---
portcullis-validate:
  stage: $[[ inputs.stage ]]
  image: $[[ inputs.image ]]
  variables:
    GIT_DEPTH: "0"
  cache:
    key: portcullis
    paths: [.portcullis-cache]
    when: always
  script:
    - |
      clone=$(mktemp -d) version="$[[ inputs.version ]]"
      if [ "$version" = latest ]; then version=HEAD; fi
      git init -q "$clone"
      git -C "$clone" fetch -q --depth 1 "$[[ inputs.repository ]]" "$version"
      git -C "$clone" checkout -q FETCH_HEAD
      cache="$PWD/.portcullis-cache"
      # Files that a merge request commits there must not pass for cached ones.
      if [ -n "$(git ls-files .portcullis-cache)" ]; then rm -rf "$cache"; fi
      bin="$cache/bin/$(git -C "$clone" rev-parse HEAD)-$(uname -m)"
      if [ ! -x "$bin/portcullis" ]; then
        rm -rf "$cache/bin"
        go build -C "$clone" -tags bridge -o "$bin/" ./cmd/portcullis ./cmd/portcullis-comment
      fi
    - >-
      PATH="$bin:$PATH" XDG_CACHE_HOME="$cache" PATHS="$[[ inputs.paths ]]" CHARTS="$[[ inputs.charts ]]" FLAGS="$[[ inputs.flags ]]"
      BASE="$[[ inputs.base ]]" COMMENT="$[[ inputs.comment ]]" bash "$clone/ci/review.sh" gitlab
  artifacts:
    when: always
    paths: [portcullis-diff.html, portcullis-diff.md]
    reports:
      codequality: gl-code-quality-report.json
