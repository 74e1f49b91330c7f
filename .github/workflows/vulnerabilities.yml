# Known vulnerabilities in the code that the manager, the CLI and the exported packages call.
name: Vulnerabilities
on:
  workflow_dispatch:
  schedule:
    - cron: "17 4 * * 1"
permissions:
  contents: read
defaults:
  run:
    shell: bash
env:
  CGO_ENABLED: "0"
jobs:
  govulncheck:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch, which a release is built with
          check-latest: true
      - run: go install golang.org/x/vuln/cmd/govulncheck@v1.10.0
      - run: bash scripts/vulnerabilities.sh .github/accepted-vulnerabilities.txt -tags bridge ./cmd/... ./api/... ./webhooks ./webhooktest
