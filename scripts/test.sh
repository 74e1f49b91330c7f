#!/usr/bin/env bash
# Runs the fast tier of the tests, and ends with what it left out. See usage for the other tiers.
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
results=$PWD/.cache/test-results/${1:-fast}
export TEST_RESULTS=$results
record=$PWD/scripts/record.sh

usage() {
  cat >&2 <<'TEXT'
usage: bash scripts/test.sh [ARGUMENT]

Tiers:
  (none)               the product's unit tests, the cases, the API-server specs that guard data, and the built manager
  full                 every unit test, and the API-server suites without their slow specs
  all [STAGE]          every test, on the newest Kubernetes, or one stage of that: e2e, demo, kwok, envtest, unit, untagged or race

Parts:
  rest                 what full adds to the fast tier
  quick [PACKAGE ...]  the tests of the edited packages and the fast tier's unit tests that they can break, or the named packages
  unit                 the tests that need no server
  envtest              the suites against a real API server
  slow                 only their slow specs
  core                 install, upgrade, a killed manager and the demo, on one cluster with simulated nodes
  flux                 the end-to-end specs with real Flux
  e2e                  every end-to-end spec, with those of Flux, on the newest Kubernetes
  demo                 the demo and the operator's tutorials
  race                 the race detector, which needs a C compiler
  untagged             the programs built without the GitLab kinds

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

# as_one_stage STAGE ... is run for a stage that consists of others, and fails if one of them does.
as_one_stage() {
  failed=()
  run "$@"
  ((${#failed[@]} == 0))
}

# side_by_side LANE ... runs lanes at once. A lane is a list of stages, which run one after another.
# Most stages leave a core idle at times, because their tests and servers wait for each other.
side_by_side() {
  local lane lanes=() failures stage
  failures=$(mktemp)
  for lane in "$@"; do
    (
      # Without this trap, the commands of a lane would ignore Ctrl-C.
      trap 'exit 130' INT
      failed=()
      # shellcheck disable=SC2086 # a list of stages
      run $lane
      ((${#failed[@]} == 0)) || printf '%s\n' "${failed[@]}" >>"$failures"
    ) &
    lanes+=("$!")
  done

  for lane in "${lanes[@]}"; do
    wait "$lane" || echo "a lane that was ended" >>"$failures"
  done
  while read -r stage; do
    failed+=("$stage")
  done <"$failures"
  rm "$failures"
}

# programs links the programs once, for every stage. The variables keep the tests from linking their own.
programs() {
  echo "== building the programs"
  go build -tags bridge -ldflags=-w -o bin/ ./cmd/... ./test/charts/generate ./test/envtest/share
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

# The packages whose unit tests are in the fast tier, the longest first.
product_packages=(./test/{cases,changes} ./{api,cmd,config,docs,internal,webhooks}/...)

product_tests() {
  echo "== the product's unit tests, and the cases"
  # On the published charts, the cases alone can take more than half an hour.
  bash "$record" product -tags bridge -timeout 1h -skip "$untagged_test" "${product_packages[@]}"
}

# packages_without PATTERN OTHER ... lists the packages of a pattern that the other patterns do not have.
packages_without() { go list -tags bridge "$1" | grep -vxF "$(go list -tags bridge "${@:2}")"; }

other_unit_tests() {
  echo "== the other tests that need no server"
  local packages
  packages=$(packages_without ./... "${product_packages[@]}" ./test/envtest/...)
  # shellcheck disable=SC2086 # a list of packages
  bash "$record" unit -tags bridge -timeout 30m $packages
  (cd test/cluster && bash "$record" cluster ./...) || return
  bash scripts/lib_test.sh
}

unit() { as_one_stage product_tests other_unit_tests; }

untagged() {
  echo "== the programs without the GitLab kinds"
  bash "$record" untagged -tags bridge -run "$untagged_test" ./cmd/portcullis
  bash "$record" stubs -run TestBuildWithoutTheGitLabKindsRefusesThem ./internal/cli
  # This compiles the other tests without the tag, as a plain go test ./... does, and links none of them.
  go list -test -export ./... >/dev/null
}

quick() {
  local packages=("$@") changed affected fast_packages package left_to_full=()
  if (($# == 0)); then
    changed=$(git diff --name-only --no-renames --merge-base main && git ls-files --others --exclude-standard)
    affected=$([[ -z $changed ]] || bash scripts/affected.sh <<<"$changed")
    fast_packages=$(go list -tags bridge "${product_packages[@]}" | sed "s|^$(go list -m)|.|")
    for package in $affected; do
      case $package in
      ./test/envtest/*) echo "left out: $package needs an API server (bash scripts/test.sh envtest)" ;;
      ./test/cluster) echo "left out: $package is a module of its own (bash scripts/test.sh unit)" ;;
      *)
        if grep -qxF "$package" <<<"$fast_packages" || grep -q "^${package#./}/" <<<"$changed"; then
          packages+=("$package")
        else
          left_to_full+=("$package")
        fi
        ;;
      esac
    done
    ((${#left_to_full[@]} == 0)) || echo "left out: ${left_to_full[*]}, outside the fast tier (bash scripts/test.sh full)"
  fi
  if ((${#packages[@]} == 0)); then
    echo "no test of the fast tier depends on what differs from main; name a package: bash scripts/test.sh quick ./internal/values" >&2
    return 2
  fi
  go test -tags bridge -timeout 30m -skip "$untagged_test" "${packages[@]}"
}

cores=$(getconf _NPROCESSORS_ONLN)

# with_assets COMMAND ... gives a command the programs of an API server.
with_assets() {
  KUBEBUILDER_ASSETS=$(go run -C test/cluster . assets)
  export KUBEBUILDER_ASSETS
  "$KUBEBUILDER_ASSETS/kube-apiserver" --version
  # Tests and servers mostly wait for each other, and spend less on waking threads if each has only half of the cores.
  GOMAXPROCS=$(((cores + 1) / 2)) "$@"
}

# with_api_server NAME ARGUMENT ... is go test beside the API server that some suites share.
with_api_server() { with_assets bin/share bash "$record" "$1" -tags bridge -p 4 -timeout 2h "${@:2}"; }

# gitlab_suite LABEL_FILTER runs specs of the GitLabCore in one process for each core, and each with its own API server.
# The limit of six saves memory. Ginkgo must not capture the output of a process, because its servers would keep that open.
gitlab_suite() {
  with_assets go run github.com/onsi/ginkgo/v2/ginkgo --procs "$((cores < 6 ? cores : 6))" --tags bridge --timeout 3h \
    --label-filter "$1" --fail-on-empty --output-interceptor-mode none --succinct --silence-skips --no-color \
    --output-dir "$results" --json-report gitlabcore.ginkgo ./test/envtest/gitlabcore
}

every_gitlab_spec() {
  echo "== the specs of the GitLabCore against a real API server"
  gitlab_suite ""
}

every_other_suite() {
  echo "== the other suites against a real API server"
  local packages
  packages=$(packages_without ./test/envtest/... ./test/envtest/gitlabcore)
  # shellcheck disable=SC2086 # a list of packages
  with_api_server envtest $packages
}

envtest() { as_one_stage every_gitlab_spec every_other_suite; }

# The longest suites start first, so that none of them is left to run alone.
suites=(./test/envtest/{gitlabcore,manager,harbor,controllers})

# The fast tier has the specs of these suites that are labelled guard, and the test of the built manager.
controller_suites=(./test/envtest/{gitlabcore,harbor,controllers})
built_manager_test=TestTheManagerRefusesAWrongGitLabCoreAndRunsARightOne

guard_specs() {
  echo "== the specs that guard data, and the built manager, against a real API server"
  with_api_server guards "${suites[@]}" -run "^(TestGitLabCore|TestHarbor|TestControllers|$built_manager_test)\$" \
    -ginkgo.label-filter='guard && !slow' -ginkgo.fail-on-empty
}

other_gitlab_specs() {
  echo "== the other specs of the GitLabCore"
  gitlab_suite '!guard && !slow'
}

other_controller_specs() {
  echo "== the other specs of Harbor and of the smaller controllers"
  with_api_server controllers -short ./test/envtest/{harbor,controllers} -ginkgo.label-filter='!guard && !slow'
}

other_suites() {
  echo "== the other suites against a real API server"
  local packages
  packages=$(packages_without ./test/envtest/... "${controller_suites[@]}")
  # shellcheck disable=SC2086 # a list of packages
  with_api_server suites -short -skip "^$built_manager_test\$" $packages
}

fast() { side_by_side guard_specs product_tests; }

# The specs of the GitLabCore keep every core busy by themselves. Beside other stages they cost a third more processor time.
rest() {
  run other_gitlab_specs
  side_by_side other_suites "other_controller_specs other_unit_tests"
}

full() {
  fast
  rest
}

slow() {
  echo "== the slow specs of the suites against a real API server"
  with_api_server slow "${suites[@]}" -run '^Test(GitLabCore|Tenants|AnotherModuleUsesTheWebhooks|Harbor|Controllers)$' -ginkgo.label-filter=slow
}

# kwok has a module of its own, which is compiled for nothing else.
kwok() {
  echo "== the stages of simulated pods"
  cd test/cluster/kwok && bash "$record" kwok ./...
}

core() { bash scripts/e2e.sh core demo; }
flux() { bash scripts/e2e.sh flux; }
e2e() { bash scripts/e2e.sh; }
demo() { bash scripts/e2e.sh demo; }

# The packages that start goroutines or share caches between them, and whose tests need no cluster.
concurrent=(
  ./internal/{chart/pull/...,controller/gitlabsecrets,gitlab/facts,gitlab/tables,harborclient,harbor/importer,harbor/plan,lint/fleet,lint/diskcache,memo,parallel,render/...,repo}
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

# The end-to-end specs and the demo mostly wait for their clusters, so the other stages run beside them.
# The nightly workflow has a job for each stage.
all_lanes=("e2e demo kwok" "envtest unit untagged race")

# all [STAGE] runs every stage, or one.
all() {
  # A spec of envtest skips without kube-controller-manager, which only comes with a whole cluster.
  if [[ ${1:-envtest} == envtest ]]; then
    go run -C test/cluster . up --name programs >/dev/null
    go run -C test/cluster . down --purge --name programs >/dev/null
  fi

  if (($#)); then
    run "$1"
  else
    side_by_side "${all_lanes[@]}"
  fi
}

summary() { go run ./scripts/test-summary ".${results#"$PWD"}" || failed+=(summary); }

# recorded COMMAND ... runs stages on newly built programs, and then counts their results.
recorded() {
  rm -rf "$results" && mkdir -p "$results"
  programs
  "$@"
  summary
}

# left_out WHAT COMMAND prints one line of the list that a run ends with.
left_out() { printf 'Not run: %-68s %s\n' "$1" "$2"; }

left_to_all() { left_out "slow and end-to-end specs, real Flux, the race detector" "bash scripts/test.sh all"; }

left_to_you() {
  [[ -n ${ALL_TRIALS:-} ]] || left_out "most trials of the long series" "ALL_TRIALS=1 bash scripts/test.sh all"
  [[ -n ${PUBLISHED_CHARTS:-} ]] || left_out "the published charts; stand-ins took their place" "PUBLISHED_CHARTS=DIR bash scripts/test.sh all"
  [[ -n ${HARBOR_URL:-} ]] || left_out "a real Harbor; a simulated one took its place" "see HARBOR_URL in test/README.md"
  left_out "real Argo CD" "bash scripts/judge.sh argocd"
}

# The bash of macOS does not let a lane trap Ctrl-C, so it would go on with its next stage.
trap 'kill $(jobs -p) 2>/dev/null || true; exit 130' INT
(($# <= 1)) || [[ $1 == quick || $1 == all ]] || usage
case ${1:-} in
"")
  recorded fast
  left_out "the other API-server specs, and the tests of the manual and scripts" "bash scripts/test.sh full"
  left_to_all
  ;;
full | rest)
  recorded "$1"
  left_to_all
  left_to_you
  ;;
all)
  (($# == 1)) || [[ $# == 2 && $2 != *" "* && " ${all_lanes[*]} " == *" $2 "* ]] || usage
  unset KUBEBUILDER_ASSETS
  export TEST_CLUSTER_PINNED=1
  recorded all "${@:2}"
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
*) usage ;;
esac
if ((${#failed[@]})); then
  echo "FAILED after $SECONDS s: ${failed[*]}" >&2
  exit 1
fi
echo "passed in $SECONDS s"
