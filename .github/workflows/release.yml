# A tag such as v1.2.3 becomes a release: images and chart in the registry, everything else on the page of the release.
name: Release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]
permissions: {}
defaults:
  run:
    shell: bash
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: write # the page of the release
      packages: write # images and chart
    env:
      REGISTRY: ghcr.io/portcullis-operator
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          fetch-depth: 0 # the linter compares with its baseline commit
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version-file: go.mod
      - name: Put task on the PATH
        run: |
          go build -modfile=tools/task/go.mod -o "$RUNNER_TEMP/bin/task" github.com/go-task/task/v3/cmd/task
          echo "$RUNNER_TEMP/bin" >> "$GITHUB_PATH"
          echo "VERSION=${GITHUB_REF_NAME#v}" >> "$GITHUB_ENV"
      - name: Check
        run: task check
      - name: Make the release
        run: |
          task retrieve-charts
          task release:snapshot
      - name: Put images and chart into the registry
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          task release:publish
      # A release candidate, such as v1.2.3-rc.1, is no latest release.
      - name: Publish the files
        run: |
          flags=(--verify-tag --generate-notes)
          if [[ $VERSION == *-* ]]; then flags+=(--prerelease); fi
          find dist -maxdepth 1 -type f -print0 | xargs -0 gh release create "$GITHUB_REF_NAME" "${flags[@]}"
