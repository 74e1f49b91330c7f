# Real API servers of older Kubernetes versions judge the object checks and the APIs that charts see.
name: Kubernetes versions
on:
  workflow_dispatch:
  schedule:
    - cron: "43 3 * * 2"
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  objects:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        version: ["1.30", "1.31", "1.32", "1.33", "1.34"]
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
      - name: Install the API server
        env:
          VERSION: ${{ matrix.version }}
        run: |
          "$CONDA/bin/conda" create --yes --prefix "$RUNNER_TEMP/kubernetes" --override-channels --channel conda-forge \
            "kubernetes-server=$VERSION" etcd
      - name: Compare
        run: |
          KUBEBUILDER_ASSETS="$RUNNER_TEMP/kubernetes/bin" \
            go test -tags bridge -count=1 -v -timeout 30m ./test/envtest/objects -run Agreement -every-field
