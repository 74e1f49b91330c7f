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
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.minutes }}
    strategy:
      fail-fast: false
      matrix:
        # Each limit allows for a first build and for the timeouts in the scripts, so that a test that hangs is named.
        include:
          - { stage: e2e, minutes: 300 }
          - { stage: demo, minutes: 90 }
          - { stage: kwok, minutes: 70 }
          - { stage: envtest, minutes: 240 }
          - { stage: unit, minutes: 160 }
          - { stage: untagged, minutes: 80 }
          - { stage: race, minutes: 180 }
    env:
      ALL_TRIALS: "1"
      STAGE: ${{ matrix.stage }}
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
        if: contains(fromJSON('["e2e", "envtest", "unit"]'), matrix.stage)
        run: bash scripts/previous_release.sh "$RUNNER_TEMP/previous" >>"$GITHUB_ENV"
      - run: bash .ci/run all "$STAGE"
