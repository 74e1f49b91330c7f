#!/usr/bin/env bash
# Runs the unit tests and the suites against a real API server, and ends with what it left out. See usage for the longer runs.
set -euo pipefail
cd "$(dirname "$0")/.."
# One setting for all builds, so that each package is compiled once.
export CGO_ENABLED=0
# The linter includes go vet; a second run here would analyse every dependency again.
# Without the state of the checkout in them, the programs are not linked again while another stage runs them.
GOFLAGS="$(go env GOFLAGS) -vet=off -buildvcs=false"
# The compiler and the API servers spend much of their time collecting garbage at the default.
export GOFLAGS GOGC=400

# Each kind of run has its own folder, because CI runs several side by side.
results=$PWD/.cache/test-results/${1:-default}
export TEST_RESULTS=$results
record=$PWD/scripts/record.sh

usage() {
  cat >&2 <<'TEXT'
usage: bash scripts/test.sh [ARGUMENT]

  (none)               unit, and envtest without its slow specs
  quick [PACKAGE ...]  the unit tests that your change can break, or those of the named packages
  unit                 the tests that need no server
  envtest              the suites against a real API server
  slow                 only their slow specs
  core                 install, upgrade, a killed manager and the demo, on one cluster with simulated nodes
  flux                 the end-to-end specs with real Flux
  e2e                  every end-to-end spec, with those of Flux, on the newest Kubernetes
  demo                 the demo and the operator's tutorials
  race                 the race detector, which needs a C compiler
  untagged             the programs built without the GitLab kinds
  all                  all of these, on the newest Kubernetes

Long series of trials run as a sample unless ALL_TRIALS=1.
TEXT
  exit 2
}

# run STAGE ... runs stages one after another, each also if the one before failed, and prints how long each took.
# The servers of a whole cluster are not in that processor time.
failed=()
run() {
  local stage TIMEFORMAT
  for stage in "$@"; do
    TIMEFORMAT="== $stage took %0R s, and %0U + %0S s of processor time"
    # As the condition of an if or an ||, the stage would go on after a failed command.
    set +e
    (
      set -e
      time "$stage"
    )
    (($? == 0)) || failed+=("$stage")
    set -e
  done
}

# programs links the programs once, for every stage. The variables keep the tests from linking their own.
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

# Without the tag, most packages are compiled a second time.
untagged_test=TestUntaggedProgramsCarryNoGitLabKind

unit() {
  echo "== unit tests"
  # shellcheck disable=SC2046 # a list of packages
  bash "$record" unit -tags bridge -timeout 30m -skip "$untagged_test" $(go list -tags bridge ./... | grep -v /test/envtest)
  (cd test/cluster && bash "$record" cluster ./...) || return
  (cd test/releases && bash "$record" releases ./...) || return
  bash scripts/lib_test.sh
}

untagged() {
  echo "== the programs without the GitLab kinds"
  bash "$record" untagged -tags bridge -run "$untagged_test" ./cmd/portcullis
  bash "$record" stubs -run TestBuildWithoutTheGitLabKindsRefusesThem ./internal/cli
  # This compiles the other tests without the tag, as a plain go test ./... does, and links none of them.
  go list -test -export ./... >/dev/null
}

quick() {
  local packages=("$@") affected package
  if (($# == 0)); then
    affected=$({ git diff --name-only --no-renames --merge-base main && git ls-files --others --exclude-standard; } | bash scripts/affected.sh)
    for package in $affected; do
      case $package in
      ./test/envtest/*) echo "left out: $package needs an API server (bash scripts/test.sh envtest)" ;;
      ./test/cluster | ./test/releases) echo "left out: $package is a module of its own (bash scripts/test.sh unit)" ;;
      *) packages+=("$package") ;;
      esac
    done
  fi
  if ((${#packages[@]} == 0)); then
    echo "no unit test depends on what differs from main; name a package: bash scripts/test.sh quick ./internal/values" >&2
    return 2
  fi
  go test -tags bridge -timeout 30m -skip "$untagged_test" "${packages[@]}"
}

# with_api_server NAME ARGUMENT ... is go test beside the API server that some suites share.
with_api_server() {
  KUBEBUILDER_ASSETS=$(go run -C test/cluster . assets)
  export KUBEBUILDER_ASSETS
  "$KUBEBUILDER_ASSETS/kube-apiserver" --version
  # Tests and servers mostly wait for each other, and spend less on waking threads if each has only half of the cores.
  GOMAXPROCS=$((($(getconf _NPROCESSORS_ONLN) + 1) / 2)) bin/share bash "$record" "$1" -tags bridge -p 4 -timeout 90m "${@:2}"
}

# The longest suites start first, so that none of them is left to run alone.
suites=(./test/envtest/{gitlabcore,manager,harbor,controllers})

envtest() {
  echo "== suites against a real API server"
  with_api_server envtest "${suites[@]}" ./test/envtest/...
}

gitlabcore() {
  echo "== GitLabCore against a real API server, beside the other stages"
  with_api_server gitlabcore -short ./test/envtest/gitlabcore
}

other_suites() {
  echo "== the other suites against a real API server"
  # shellcheck disable=SC2046 # a list of packages
  with_api_server suites -short $(go list -tags bridge ./test/envtest/{manager,harbor,controllers,...} | grep -v /gitlabcore)
}

# default_run has two lanes. The specs of GitLabCore take longest and use only one core, so they start first. The suites with
# webhooks follow the unit tests, because beside those a webhook could miss the API server's deadline.
default_run() {
  (
    run gitlabcore
    ((${#failed[@]} == 0))
  ) &
  local lane=$!
  run unit other_suites
  wait "$lane" || failed+=(gitlabcore)
}

slow() {
  echo "== the slow specs of the suites against a real API server"
  with_api_server slow "${suites[@]}" -run '^Test(GitLabCore|Tenants|AnotherModuleUsesTheWebhooks|Harbor|Controllers)$' -ginkgo.label-filter=slow
}

# kwok has a module of its own, which is compiled for nothing else.
kwok_stages() {
  echo "== the stages of simulated pods"
  cd test/cluster/kwok && bash "$record" kwok ./...
}

core() { bash scripts/e2e.sh core demo; }
flux() { bash scripts/e2e.sh flux; }
e2e() { bash scripts/e2e.sh; }
demo() { bash scripts/e2e.sh demo; }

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

summary() {
  echo "== tests that were skipped or failed, and why"
  bash "$record" summary || true
}

# recorded COMMAND ... runs stages on newly built programs, and then names the tests that were skipped or failed.
recorded() {
  rm -rf "$results" && mkdir -p "$results"
  programs
  "$@"
  summary
}

# left_out WHAT COMMAND prints one line of the list that a run ends with.
left_out() { printf '  %-68s %s\n' "$1" "$2"; }

left_to_longer_runs() {
  left_out "the API-server specs that are labelled slow" "bash scripts/test.sh slow"
  left_out "install, upgrade, a killed manager and the demo on a whole cluster" "bash scripts/test.sh core"
  left_out "the race detector" "bash scripts/test.sh race"
  left_out "the programs without the GitLab kinds" "bash scripts/test.sh untagged"
  left_out "those four, the linter, the generated files and the site" "bash .ci/run"
  left_out "the other end-to-end specs, real Flux, the newest Kubernetes" "bash scripts/test.sh all"
}

left_to_you() {
  [[ -n ${ALL_TRIALS:-} ]] || left_out "most trials of the long series" "ALL_TRIALS=1 bash scripts/test.sh all"
  [[ -n ${PUBLISHED_CHARTS:-} ]] || left_out "the published charts; stand-ins took their place" "PUBLISHED_CHARTS=DIR bash scripts/test.sh all"
  [[ -n ${HARBOR_URL:-} ]] || left_out "a real Harbor; a simulated one took its place" "see HARBOR_URL in CONTRIBUTING.md"
  left_out "real Argo CD" "bash scripts/judge.sh argocd"
}

trap 'exit 130' INT
(($# <= 1)) || [[ $1 == quick ]] || usage
case ${1:-} in
"")
  recorded default_run
  echo "== left out"
  left_to_longer_runs
  left_to_you
  ;;
all)
  unset KUBEBUILDER_ASSETS
  export TEST_CLUSTER_PINNED=1
  recorded run unit envtest untagged kwok_stages e2e demo race
  echo "== left out"
  ((EUID == 0)) && unshare --mount true 2>/dev/null || left_out "the operator's pods from the release image" "the same command as root"
  left_to_you
  ;;
unit | envtest | slow) recorded run "$1" ;;
core | flux | e2e | demo)
  rm -rf "$results"
  run "$1"
  summary
  ;;
race | untagged) run "$1" ;;
quick)
  quick "${@:2}"
  exit
  ;;
compile-race)
  with_race build "${concurrent[@]}" ./internal/cli
  exit
  ;;
*) usage ;;
esac
if ((${#failed[@]})); then
  echo "FAILED after $SECONDS s: ${failed[*]}" >&2
  exit 1
fi
echo "passed in $SECONDS s"
