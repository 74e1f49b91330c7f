#!/usr/bin/env bash
# Brings up a cluster of its own, runs the parts that the arguments name on it, and removes the cluster:
#   core      the specs for install, upgrade and a killed manager
#   operator  all specs that need neither Flux nor Argo CD, on the newest Kubernetes
#   published only the upgrade through the charts in the folder PUBLISHED_CHARTS
#   flux      the specs with real Flux
#   demo      the demo, the scenes of test/demo and the operator's tutorials, which must come last because they stop the cluster
# Without arguments it runs operator and flux. Runs with different arguments can go side by side.
set -euo pipefail
(($#)) && [[ $1 != all ]] || set -- operator flux
for part in "$@"; do
  if [[ ! $part =~ ^(core|operator|published|flux|demo)$ ]]; then
    echo "usage: bash scripts/e2e.sh [core|operator|published|flux|demo] ..." >&2
    exit 2
  fi
done
# Some of those specs use APIs that conda-forge's Kubernetes does not have.
[[ " $* " != *" operator "* ]] || export TEST_CLUSTER_PINNED=1
cluster_name=$(IFS=- && echo "e2e-$*")
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
own=$root/.cache/$cluster_name

# run NAME ARGUMENT ... runs tests that need the cluster.
run() { HELM_CHARTS=${charts:?} CHART_VERSION=10.4.1 bash scripts/record.sh "$1" -tags bridge,e2e -count=1 -timeout 45m "${@:2}"; }

# prepare starts the cluster with the definitions, and builds the programs. Only the first call does anything.
prepare() {
  [[ -z ${cluster_config:-} ]] || return 0
  cluster up
  use_cluster
  build_command "$own"
  build_manager "$own"
  install_definitions
  export MANAGER=$root/bin/manager PORTCULLIS=$root/bin/portcullis
}

# prepare_install builds Helm and the image, with which the specs install the operator.
prepare_install() {
  prepare
  # What a person deploys is read by a real API server, which keeps none of it.
  kubectl get namespace portcullis-system >/dev/null 2>&1 || kubectl create namespace portcullis-system >/dev/null
  for config in default separate-webhooks; do
    CONFIG=$config IMG=registry.example.com:5000/portcullis-gitlab:1.0 bash scripts/deploy.sh --dry-run=server -o name >/dev/null
  done
  go build -modfile=tools/helm/go.mod -o bin/helm helm.sh/helm/v3/cmd/helm
  rm -rf "$own/release"
  go run ./scripts/release -manager bin/manager -charts "$charts" -to "$own/release"
  export HELM=$root/bin/helm IMAGE=$own/release/images/portcullis-gitlab
}

core_part() {
  echo "== end-to-end specs for install, upgrade and a killed manager"
  prepare_install
  run core ./test/e2e -ginkgo.label-filter=core
}

operator_part() {
  echo "== end-to-end specs without Flux"
  prepare_install
  run controllers -p 1 ./internal/controller/gitlabcore ./test/e2e/harbor
  run operator ./test/e2e -ginkgo.label-filter='!flux && !argocd'
}

published_part() {
  echo "== the upgrade through the charts in ${PUBLISHED_CHARTS:?must name a folder with archives of the GitLab chart}"
  prepare
  run published ./test/e2e -ginkgo.label-filter=published -ginkgo.fail-on-empty
}

flux_part() {
  echo "== end-to-end specs with Flux"
  prepare
  cluster up --flux >/dev/null
  run flux ./test/e2e -ginkgo.label-filter=flux
  # A sample of the differential suite: a step between two revisions, upgrades, a harmless change, three remedies and a blind edit.
  JUDGE_KUBECONFIG=$KUBECONFIG JUDGE_SEEDS=20 JUDGE_ONLY='^(old-spec-prune-off|upgrade-render-(claim|fails|revision)|release-selector|seed-018)$' \
    run judge ./test/judge -run '^TestFlux$'
}

demo_part() {
  echo "== the demo of the README, and the tutorials of the operator"
  export TEST_CLUSTER_NAME=$cluster_name
  bash scripts/demo.sh offline
  mkdir -p "$own"
  {
    bash scripts/demo.sh
  } 2>&1 | tee "$own/tour.txt"
  if (($(wc -l <"$own/tour.txt") > 180)); then
    echo "the demo printed more than 180 lines; move a scene to test/demo/scenes.sh" >&2
    return 1
  fi
  bash test/demo/scenes.sh
  DEMO_OUTPUT=$own/tour.txt bash scripts/record.sh tutorial -tags bridge,e2e -count=1 -timeout 15m ./test/manual -run 'TestOperatorTutorials|TestTheTranscript'
  bash scripts/demo.sh down
}

finish() {
  [[ ${TEST_CLUSTER_NAME:-} != "$cluster_name" ]] || bash scripts/demo.sh down >&2
  cluster down --purge >&2
}

trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
for part in "$@"; do
  "${part}_part"
done
