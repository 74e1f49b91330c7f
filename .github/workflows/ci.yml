name: CI
on:
  pull_request:
  workflow_call: # by a release
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          fetch-depth: 0 # the linter compares with its baseline commit
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
          check-latest: true
          cache-dependency-path: "**/go.sum"
      - uses: ./.github/actions/micromamba
      - run: bash .ci/run
  # Everything that a release has for each platform. One job each, because they share no compiled package.
  platforms:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        platform: [linux/amd64, linux/arm64, darwin/amd64, darwin/arm64, windows/amd64]
    env:
      PLATFORM: ${{ matrix.platform }}
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
          check-latest: true
          cache: false # it would share its key with the cache of the tests
      - run: go run ./scripts/release -platforms "$PLATFORM"
