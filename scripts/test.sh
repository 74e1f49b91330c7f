#!/usr/bin/env bash
# Every test: those that need no cluster (unit), the suites against a real API server (envtest), and those against a whole
# cluster with controllers and simulated nodes (e2e, and then the demo of the README). An argument runs one of the four, or the
# race detector (race), which needs a C compiler. "quick [PACKAGE ...]" runs only the unit tests of the packages that you have changed.
# Long series of trials run as a sample unless ALL_TRIALS is set. The output has the time of each package and stage, and ends with what was skipped.
set -euo pipefail
cd "$(dirname "$0")/.."
# One setting for all builds, so that each package is compiled once.
export CGO_ENABLED=0
# The linter includes go vet; a second run here would analyse every dependency again.
# Without the state of the checkout in them, the programs are not linked again while another stage runs them.
GOFLAGS="$(go env GOFLAGS) -vet=off -buildvcs=false"
# The compiler and the API servers spend much of their time collecting garbage at the default.
export GOFLAGS GOGC=400

results=$PWD/.cache/test-results
record=$PWD/scripts/record.sh

summary() {
  echo "== tests that were skipped or failed, and why"
  bash "$record" summary
  [[ -n ${PUBLISHED_CHARTS:-} ]] || echo "The end-to-end specs ran on stand-ins only: PUBLISHED_CHARTS is not set."
  ((EUID == 0)) && unshare --mount true 2>/dev/null || echo "The operator's pods did not run from the release image: that needs root and a mount namespace."
  echo "The specs with a real Argo CD did not run: bash scripts/judge.sh runs them."
  [[ -n ${HARBOR_URL:-} ]] || echo "The Harbor specs ran on the simulator only: HARBOR_URL is not set."
}

# timed STAGE runs a stage and prints how long it took. The servers of a whole cluster are not in its processor time.
timed() {
  local TIMEFORMAT="== $1 took %0R s, and %0U + %0S s of processor time"
  time "$1"
}

# programs are linked once, for every stage. The variables keep the tests from linking their own.
programs() {
  echo "== building the programs"
  go build -tags bridge -o bin/ ./cmd/... ./test/charts/generate ./test/envtest/share
  # Every build renews the time of the files in bin, and go test would not reuse the result of a test that ran one of them.
  local name copies=$PWD/.cache/test-programs
  mkdir -p "$copies"
  for name in portcullis manager; do
    cmp -s "bin/$name" "$copies/$name" || cp "bin/$name" "$copies/$name"
  done
  export PORTCULLIS=$copies/portcullis MANAGER=$copies/manager
}

unit() {
  echo "== unit tests"
  # shellcheck disable=SC2046 # a list of packages
  bash "$record" unit -tags bridge -timeout 30m $(go list -tags bridge ./... | grep -v /test/envtest)
  (cd test/cluster && bash "$record" cluster ./...)
  (cd test/releases && bash "$record" releases ./...)
  bash scripts/lib_test.sh
}

# quick tests the named packages, or else those with a file that differs from the branch main. It leaves out suites that need a server.
quick() {
  local packages=("$@") folder
  if (($# == 0)); then
    while read -r folder; do
      packages+=("./$folder")
    done < <(changed_packages)
  fi
  if ((${#packages[@]} == 0)); then
    echo "no package with unit tests differs from main; name one: bash scripts/test.sh quick ./internal/values" >&2
    return 2
  fi
  go test -tags bridge "${packages[@]}"
}

# changed_packages prints the nearest folder with Go files above each changed file, so that test data and embedded files count too.
changed_packages() {
  local file folder
  { git diff --name-only --merge-base main && git ls-files --others --exclude-standard; } | while read -r file; do
    folder=$(dirname "${file%%/testdata/*}/.")
    until [[ $folder == . ]] || compgen -G "$folder/*.go" >/dev/null; do folder=$(dirname "$folder"); done
    echo "$folder"
  done | sort -u | grep -vE '^(\.$|tools/|test/(envtest|e2e|cluster|releases|flux|judge|argocd|speed)(/|$))'
}

envtest() {
  echo "== suites against a real API server"
  KUBEBUILDER_ASSETS=$(go run -C test/cluster . assets)
  export KUBEBUILDER_ASSETS
  go build -tags bridge -o bin/ ./test/envtest/share
  # The longest suites start first, so that none of them is left to run alone.
  bin/share bash "$record" envtest -tags bridge -p 3 -timeout 60m ./test/envtest/{gitlabcore,harbor,tenants,addons,gitlabsecrets,releases,...}
}

e2e() {
  echo "== end-to-end suites"
  bash scripts/e2e.sh
}

operator() {
  echo "== end-to-end suites without Flux"
  bash scripts/e2e.sh operator
}

flux() {
  echo "== end-to-end specs with Flux"
  bash scripts/e2e.sh flux
}

demo() {
  echo "== the demo of the README, and the tutorials of the operator"
  bash scripts/demo.sh offline
  bash scripts/demo.sh
  bash "$record" tutorial -tags bridge,e2e -count=1 -timeout 15m ./test/manual -run TestOperatorTutorials
  bash scripts/demo.sh down
}

# The packages that start goroutines or share caches between them, and whose tests need no cluster.
concurrent=(
  ./internal/{chart/pull/...,controller/gitlabsecrets,gitlab/facts,gitlab/tables,harborclient,harbor/importer,lint/fleet,lint/diskcache,memo,parallel,render/...,repo}
  ./internal/runtime/{certs,turns}
)
with_race() { CGO_ENABLED=1 go "$1" -race -tags bridge -gcflags='k8s.io/...=-N -l -dwarf=false' "${@:2}"; }

# The skipped test gives a render process less memory than the detector needs.
race() {
  echo "== race detector"
  with_race test -timeout 30m -skip TestNothingATemplateDoesTakesTheParentDown "${concurrent[@]}"
  # These tests reach the goroutines of the checker. The other tests of its rules reach the same ones with other inputs.
  with_race test -timeout 30m -run 'TheCacheChecks|Shards|OneWrittenKey|ImportHarbor|TestDiff$|TestOrder$|TestShortcutsReport' ./internal/cli ./test/changes
  [[ -z ${ALL_TRIALS:-} ]] || with_race test -timeout 60m ./internal/lint/... ./test/changes
}

# lane STAGE ... runs stages one after another, each also if the one before failed, and prints a stage's output when it ends.
lane() {
  local stage
  for stage in "$@"; do
    timed "$stage" >"$results/$stage.log" 2>&1 &
    if wait $!; then touch "$results/$stage.passed"; fi
    cat "$results/$stage.log"
  done
}

# The stages with a cluster wait for much of their time, so they run beside each other and beside the unit tests. The suites
# against an API server come last: beside the others, two cores leave their webhooks too little time.
all() {
  local stage failed=0
  rm -rf "$results" && mkdir -p "$results"
  # Jobs in the background ignore Ctrl-C, so it is passed on to them.
  trap 'trap "" TERM; kill 0; wait; exit 130' INT
  timed programs
  echo "== running the stages side by side; until one ends, its output is in $results"
  lane unit &
  lane operator &
  lane flux demo &
  wait
  lane envtest &
  wait
  summary
  for stage in unit envtest operator demo flux; do
    [[ -e $results/$stage.passed ]] || { echo "FAILED: the stage $stage" >&2 && failed=1; }
  done
  return "$failed"
}

case ${1:-all} in
all) all ;;
quick) quick "${@:2}" ;;
unit | envtest)
  rm -rf "$results" && mkdir -p "$results"
  timed "$1"
  summary
  ;;
e2e | demo | race) timed "$1" ;;
compile-race) with_race build "${concurrent[@]}" ./internal/cli ;;
*)
  echo "usage: bash scripts/test.sh [quick [PACKAGE ...]|unit|envtest|e2e|demo|race]" >&2
  exit 2
  ;;
esac
