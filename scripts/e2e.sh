#!/usr/bin/env bash
# Brings up a cluster of its own, installs the definitions, runs the specs that carry the e2e tag, and ends the cluster.
# The argument "operator" leaves out the specs that need Flux, and "flux" all others; those two can run side by side.
set -euo pipefail
specs=${1:-all}
if [[ ! $specs =~ ^(all|operator|flux)$ ]]; then
  echo "usage: bash scripts/e2e.sh [operator|flux]" >&2
  exit 2
fi
cluster_name=e2e-$specs
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
own=$root/.cache/$cluster_name

# run NAME ARGUMENT ... runs tests that need the cluster.
run() { bash scripts/record.sh "$1" -tags bridge,e2e -count=1 -timeout 45m "${@:2}"; }

operator_specs() {
  # What a person deploys is read by a real API server, which keeps none of it.
  kubectl create namespace portcullis-system >/dev/null
  for config in default separate-webhooks; do
    CONFIG=$config IMG=registry.example.com:5000/portcullis-gitlab:1.0 bash scripts/deploy.sh --dry-run=server -o name
  done
  go build -modfile=tools/helm/go.mod -o bin/helm helm.sh/helm/v3/cmd/helm
  rm -rf "$own/release"
  go run ./scripts/release -manager bin/manager -charts "$charts" -to "$own/release"
  export HELM=$root/bin/helm IMAGE=$own/release/images/portcullis-gitlab
  run controllers -p 1 ./internal/controller/gitlabcore ./test/e2e/harbor
  run operator ./test/e2e -ginkgo.label-filter='!flux && !argocd'
}

flux_specs() {
  cluster up --flux >/dev/null
  run flux ./test/e2e -ginkgo.label-filter=flux
  # A sample of the differential suite: a step between two revisions, upgrades, a harmless change, three remedies and a blind edit.
  JUDGE_KUBECONFIG=$KUBECONFIG JUDGE_SEEDS=20 JUDGE_ONLY='^(old-spec-prune-off|upgrade-render-(claim|fails|revision)|release-selector|seed-018)$' \
    run judge ./test/judge -run '^TestFlux$'
}

trap 'cluster down --purge >&2' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
cluster up
use_cluster
build_command "$own"
build_manager "$own"
install_definitions
export HELM_CHARTS=${charts:?} CHART_VERSION=10.4.1 MANAGER=$root/bin/manager PORTCULLIS=$root/bin/portcullis
[[ $specs == flux ]] || operator_specs
[[ $specs == operator ]] || flux_specs
