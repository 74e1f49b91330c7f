# Every test, with the seeded tests and the fault sweeps in full. CI runs a part of the tests, and a sample of each series.
name: All tests
on:
  workflow_dispatch:
  workflow_call: # by a release
  schedule:
    - cron: "11 2 * * *"
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    env:
      ALL_TRIALS: "1"
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          fetch-depth: 0 # with the previous release
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch, which a release is built with
          check-latest: true
          cache-dependency-path: "**/go.sum"
      - uses: ./.github/actions/micromamba
      - name: Build the previous release, which the tests upgrade from
        run: bash scripts/previous_release.sh "$RUNNER_TEMP/previous" >>"$GITHUB_ENV"
      - run: bash .ci/run all
