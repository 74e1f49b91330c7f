# The unit tests on macOS. They are not part of CI, so that a release does not wait for them.
name: macOS
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: macos-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          fetch-depth: 0 # as in the README's clone
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
          check-latest: true
          cache-dependency-path: "**/go.sum"
      # With CI set, a test would fail for want of a program that only .ci/run installs.
      - run: env -u CI bash scripts/test.sh unit
