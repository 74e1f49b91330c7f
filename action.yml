name: portcullis validate
description: Checks the Helm releases of a Flux or Argo CD repository, annotates the pull request and shows what it changes.
inputs:
  paths:
    description: Files and directories to check, separated by spaces
    default: .
  charts:
    description: Directory with the charts that the resources use; by default the directory charts, if there is one
    default: ''
  flags:
    description: Further flags for validate, such as --pull
    default: ''
  base:
    description: >-
      Revision to compare with; by default the target of the pull request, or the default branch.
      "none" checks everything
    default: ''
  comment:
    description: '"true" keeps the diff in one comment; needs the permission pull-requests: write'
    default: 'false'
  token:
    description: Token for the comment
    default: ${{ github.token }}
outputs:
  html:
    description: Path of the diff as an HTML page, for actions/upload-artifact
    value: ${{ runner.temp }}/portcullis-diff.html
runs:
  using: composite
  steps:
    # hashFiles cannot read outside the workspace, and a branch name does not identify the source.
    - id: source
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        digest=$(find go.mod go.sum api cmd config docs internal -type f | LC_ALL=C sort | tr '\n' '\0' | xargs -0 cat | git hash-object --stdin)
        echo "digest=$digest" >>"$GITHUB_OUTPUT"
    - id: binary
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/portcullis-bin
        key: portcullis-bin-${{ runner.os }}-${{ runner.arch }}-${{ steps.source.outputs.digest }}
    - if: steps.binary.outputs.cache-hit != 'true'
      uses: actions/setup-go@v6
      with:
        go-version-file: ${{ github.action_path }}/go.mod
        cache: false
    - if: steps.binary.outputs.cache-hit != 'true'
      shell: bash
      run: go build -C "$GITHUB_ACTION_PATH" -tags bridge -o "$RUNNER_TEMP/portcullis-bin/" ./cmd/portcullis ./cmd/portcullis-comment
    # Saved at once, because actions/cache saves nothing when the check fails.
    - if: steps.binary.outputs.cache-hit != 'true'
      uses: actions/cache/save@v4
      with:
        path: ${{ runner.temp }}/portcullis-bin
        key: ${{ steps.binary.outputs.cache-primary-key }}
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/portcullis
          ~/Library/Caches/portcullis
        key: portcullis-charts-${{ runner.os }}-${{ github.sha }}
        restore-keys: portcullis-charts-${{ runner.os }}-
    - shell: bash
      env:
        PATHS: ${{ inputs.paths }}
        CHARTS: ${{ inputs.charts }}
        FLAGS: ${{ inputs.flags }}
        BASE: ${{ inputs.base }}
        COMMENT: ${{ inputs.comment }}
        PORTCULLIS_TOKEN: ${{ inputs.token }}
        PORTCULLIS_DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
        PORTCULLIS_PULL_REQUEST: ${{ github.event.pull_request.number }}
        PORTCULLIS_PULL_REQUEST_HEAD: ${{ github.event.pull_request.head.sha }}
      run: PATH="$RUNNER_TEMP/portcullis-bin:$PATH" bash "$GITHUB_ACTION_PATH/ci/review.sh" github
