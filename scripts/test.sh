#!/usr/bin/env bash
# Every test, in order: those that need no cluster (unit), the suites against a real API server (envtest), and those against a
# whole cluster with controllers and simulated nodes (e2e, and then the demo of the README). An argument runs one of the four,
# or the race detector (race), which needs a C compiler.
set -euo pipefail
cd "$(dirname "$0")/.."
# One setting for all builds, so that each package is compiled once.
export CGO_ENABLED=0
# scripts/lint.sh runs go vet; a second run here would analyse every dependency again.
GOFLAGS="$(go env GOFLAGS) -vet=off"
# The compiler and the API servers spend much of their time collecting garbage at the default.
export GOFLAGS GOGC=400

unit() {
  echo "== unit tests"
  # shellcheck disable=SC2046 # a list of packages
  go test -tags bridge $(go list -tags bridge ./... | grep -v /test/envtest)
  go test -C test/cluster ./...
  go test -C test/releases ./...
  bash scripts/lib_test.sh
}

envtest() {
  echo "== suites against a real API server"
  KUBEBUILDER_ASSETS=$(go run -C test/cluster . assets)
  export KUBEBUILDER_ASSETS
  go test -tags bridge -count=1 -p 2 -timeout 45m ./test/envtest/...
}

e2e() {
  echo "== end-to-end suites"
  bash scripts/e2e.sh
}

demo() {
  echo "== the demo of the README"
  bash scripts/demo.sh offline
  bash scripts/demo.sh
  bash scripts/demo.sh down
}

# The packages that start goroutines or share caches between them, and whose tests need no cluster.
concurrent=(
  ./internal/{chart/pull/...,controller/gitlabsecrets,gitlab/facts,gitlab/tables,harborclient,harbor/importer,lint/...,render/...,repo}
  ./internal/runtime/{certs,turns} ./test/changes
)
with_race() { CGO_ENABLED=1 go "$1" -race -tags bridge -gcflags='k8s.io/...=-N -l -dwarf=false' "${@:2}"; }

# The skipped test gives a render process less memory than the detector needs.
race() {
  echo "== race detector"
  with_race test -timeout 30m -skip TestNothingATemplateDoesTakesTheParentDown "${concurrent[@]}"
  with_race test -timeout 30m -run 'TheCacheChecks|Shards|OneWrittenKey|ImportHarbor' ./internal/cli
}

case ${1:-all} in
all)
  for stage in unit envtest e2e demo; do
    "$stage"
    echo "== $stage done after $SECONDS s"
  done
  ;;
unit | envtest | e2e | demo | race) "$1" ;;
compile-race) with_race build "${concurrent[@]}" ./internal/cli ;;
*)
  echo "usage: bash scripts/test.sh [unit|envtest|e2e|demo|race]" >&2
  exit 2
  ;;
esac
