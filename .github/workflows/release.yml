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
  # The tests run in a job of their own, whose token cannot write.
  check:
    uses: ./.github/workflows/ci.yml
    permissions:
      contents: read
  trials:
    uses: ./.github/workflows/trials.yml
    permissions:
      contents: read
  release:
    needs: [check, trials]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: write # the page of the release
      packages: write # images and chart
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
          check-latest: true
          cache: false # nothing that a test run has left goes into a release
      - name: Put task on the PATH
        run: |
          go build -modfile=tools/task/go.mod -o "$RUNNER_TEMP/bin/task" github.com/go-task/task/v3/cmd/task
          echo "$RUNNER_TEMP/bin" >> "$GITHUB_PATH"
      # The token can write only to the packages of the repository's owner, and a registry takes no capital letters.
      - name: Set the version and the addresses
        run: |
          {
            echo "VERSION=${GITHUB_REF_NAME#v}"
            echo "REGISTRY=ghcr.io/$(tr '[:upper:]' '[:lower:]' <<< "$GITHUB_REPOSITORY_OWNER")"
            echo "REPOSITORY_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          } >> "$GITHUB_ENV"
      - name: Check the examples against the charts that the image bundles
        run: |
          task retrieve-charts -- -pinned
          task release:check
      - name: Make the release
        run: task release:snapshot
      - name: Put images and chart into the registry
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          task release:publish
      # A release candidate, such as v1.2.3-rc.1, is no latest release.
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          flags=(--verify-tag --generate-notes --notes "The GitLab image bundles these charts: $(cd charts && echo ./*.tgz | sed 's|\./||g')")
          if [[ $VERSION == *-* ]]; then flags+=(--prerelease); fi
          find dist -maxdepth 1 -type f -print0 | xargs -0 gh release create "$GITHUB_REF_NAME" "${flags[@]}"
