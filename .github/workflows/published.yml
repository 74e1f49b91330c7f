# The maintained GitLab charts, a signed pull, the template engine against Helm's, and the stand-ins against the published GitLab charts.
name: Published charts
on:
  workflow_dispatch:
  schedule:
    - cron: "43 3 * * 2"
permissions:
  contents: read
defaults:
  run:
    shell: bash
env:
  CGO_ENABLED: "0"
jobs:
  maintained:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
      - name: Check that the maintained minors are supported
        run: bash scripts/check_support.sh
  # The example follows patches, so it depends on GitLab's repository and on the key that the image bundles.
  pull:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
      - name: Retrieve GitLab's signing key, as the build of the image does
        run: go run ./scripts/retrieve-charts -key-only -to "$RUNNER_TEMP/key"
      - name: Let the manager pull and verify the chart of the example
        run: |
          KUBEBUILDER_ASSETS=$(go run -C test/cluster . assets)
          export KUBEBUILDER_ASSETS
          go test -tags bridge -count=1 -v -timeout 30m ./test/envtest/manager -run PullsASignedChart -gitlab-key "$RUNNER_TEMP/key/keyring.gpg"
  operator:
    strategy:
      fail-fast: false
      matrix:
        charts: [fixed, maintained]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
      - name: Retrieve the fixed charts
        if: matrix.charts == 'fixed'
        run: |
          printf '%s\n' 9.11.4 10.0.2 10.1.2 10.2.4 10.3.0 >"$RUNNER_TEMP/versions"
          go run ./scripts/retrieve-charts -versions "$RUNNER_TEMP/versions" -to "$RUNNER_TEMP/charts"
      - name: Retrieve the maintained charts
        if: matrix.charts == 'maintained'
        run: go run ./scripts/retrieve-charts -maintained -to "$RUNNER_TEMP/charts"
      - name: Check the operator's role against the kinds in the charts
        run: PUBLISHED_CHARTS=$RUNNER_TEMP/charts go test -tags bridge -count=1 ./internal/operator -run 'TheRoleCovers|PublishedCharts'
      - name: Upgrade one instance from the first chart to the last
        if: ${{ !cancelled() }}
        run: PUBLISHED_CHARTS=$RUNNER_TEMP/charts bash scripts/e2e.sh published
  # The stand-ins and the manual imitate and quote these versions.
  compare:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
      - name: Retrieve the charts
        run: |
          printf '%s\n' 9.11.4 10.0.2 10.1.2 10.2.1 10.2.4 10.3.0 >"$RUNNER_TEMP/versions"
          mkdir "$RUNNER_TEMP/charts"
          go run ./scripts/retrieve-charts -versions "$RUNNER_TEMP/versions" -to "$RUNNER_TEMP/charts"
      - name: Compare the rendered objects with Helm's
        run: |
          for archive in "$RUNNER_TEMP"/charts/*.tgz; do
            go test -tags bridge -count=1 ./internal/render -real-chart "$archive"
          done
      - name: Compare the verdicts on right and wrong values with Helm's
        run: |
          mkdir -p "$RUNNER_TEMP/verdicts/values"
          cp "$RUNNER_TEMP"/charts/*.tgz "$RUNNER_TEMP/verdicts"
          cp test/published/testdata/published.yaml "$RUNNER_TEMP/verdicts/values"
          go test -tags bridge -count=1 -v -timeout 30m ./test/published -run AgreesWithHelm -charts "$RUNNER_TEMP/verdicts"
      - name: Compare the warnings about switches with Helm's render
        run: |
          for archive in "$RUNNER_TEMP"/charts/*.tgz; do
            go test -tags bridge -count=1 ./test/published -run BehindASwitch//changes_nothing -slip-chart "$archive"
          done
          go test -tags bridge -count=1 -timeout 30m ./test/published -run 'BehindASwitch|RouteSetting' -slip-chart "$RUNNER_TEMP/charts/gitlab-10.3.0.tgz"
      - name: Compare the stand-ins
        run: PUBLISHED_CHARTS=$RUNNER_TEMP/charts go test -tags bridge -count=1 -timeout 60m ./test/routes ./test/pods
      - name: Repeat the refusals of the README and the demo
        run: PUBLISHED_CHARTS=$RUNNER_TEMP/charts go test -tags bridge -count=1 ./test/manual -run Refusals
      - name: Check the examples of Configure GitLab
        run: PUBLISHED_CHARTS=$RUNNER_TEMP/charts go test -tags bridge -count=1 ./test/manual -run Configure
      - name: Apply the recipes of the manual
        run: |
          KUBEBUILDER_ASSETS=$(go run -C test/cluster . assets)
          export KUBEBUILDER_ASSETS PUBLISHED_CHARTS=$RUNNER_TEMP/charts
          go test -tags bridge -count=1 -timeout 30m ./test/envtest/gitlabcore -ginkgo.label-filter=recipes
      - name: Render the manual's values for the bundled components
        run: |
          go tool -modfile=tools/helm/go.mod helm pull ingress-nginx --repo https://kubernetes.github.io/ingress-nginx --version 4.15.1 --destination "$RUNNER_TEMP"
          export PUBLISHED_CHARTS=$RUNNER_TEMP/charts INGRESS_NGINX_CHART=$RUNNER_TEMP/ingress-nginx-4.15.1.tgz
          go test -tags bridge -count=1 ./test/install -run Published
      - name: Run the entries of the manual that need a published chart
        run: PUBLISHED_CHARTS=$RUNNER_TEMP/charts go test -tags bridge -count=1 ./internal/cli -run CodeEntries
      - name: Count the renders of an upgrade with long values
        run: PUBLISHED_CHARTS=$RUNNER_TEMP/charts go test -tags bridge -count=1 ./internal/lint/changechecks -run LongValues
      - name: Check the examples against all charts of CHART_VERSIONS, pinned or not
        run: |
          go run ./scripts/retrieve-charts -versions CHART_VERSIONS -to charts
          bash scripts/check_bundle.sh
  controllers:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
      - name: Retrieve the charts
        run: |
          go install -modfile=tools/task/go.mod github.com/go-task/task/v3/cmd/task
          task retrieve-charts -- -pinned
          printf '%s\n' "HELM_CHARTS=$(pwd)/charts" "CHART_VERSION=$(head -n1 CHART_VERSIONS)" >>"$GITHUB_ENV"
      - name: Run the unit tests of the controllers on the default chart
        run: task unit-tests TEST_PKGS="./internal/controller/..."
      - name: Run their end-to-end tests
        run: |
          task cluster:up
          settings=$(go run -C test/cluster . env)
          eval "$settings"
          task install_v2alpha1_crds
          task e2e-tests TEST_PKGS="./internal/controller/..."
