#!/usr/bin/env bash
# Prints the operator's ratios of docs/project/measurements.md: admission, and installing and idling against Flux's helm-controller. It needs Linux.
# INSTANCES (20) and IDLE (60s) size the comparison. Admission is measured on gitlab-10.3.0.tgz if PUBLISHED_CHARTS names its folder.
set -euo pipefail
# shellcheck disable=SC2034 # read by lib.sh
cluster_name=bench
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
instances=${INSTANCES:-20}

# bench PACKAGE ARGUMENT ... runs a benchmark with Go's default garbage collection, as the manager has it.
bench() { go test -tags bridge,e2e -exec 'env -u GOGC' -run '^$' -timeout 3h "$@" | grep -v -E '^(goos|goarch|pkg|PASS|ok)'; }

admission() {
  echo "== admission without a render against an empty handler in the same server, 50 at once"
  bench ./webhooks -bench 'Admission$' -benchtime 10x
  echo "== CPU time and renders of a creation, an update, warnings and refusals, against Helm's render"
  bench ./webhooks -bench 'Apply$' -benchtime 3x
}

peer() {
  echo "== $instances instances to Ready, and then idle, against helm-controller"
  build_command "$root/.cache/bench"
  build_manager "$root/.cache/bench"
  trap 'cluster down --purge >&2' EXIT
  trap 'exit 130' INT
  # The first start builds Flux and installs its CRDs. The benchmark starts the controllers itself, to read their metrics.
  cluster up --flux >/dev/null
  cluster down >&2
  cluster up --nodes $((instances / 20 + 1)) >/dev/null
  use_cluster
  kubectl apply --server-side -f config/crd/bases -f config/crd/policy >/dev/null
  kubectl wait --for=condition=Established crd --all --timeout=60s >/dev/null
  install_roles "$root/.cache/bench/manager.kubeconfig"
  local programs=("$root"/.cache/cluster/flux_*/bin)
  MANAGER=$root/bin/manager PORTCULLIS=$root/bin/portcullis HELM_CHARTS=${charts:?} FLUX_PROGRAMS=${programs[-1]} \
    bench ./test/peer -bench HelmController -benchtime 1x -args -instances "$instances" -idle "${IDLE:-60s}"
}

case ${1:-all} in
all)
  admission
  peer
  ;;
admission | peer) "$1" ;;
*)
  echo "usage: bash scripts/bench_operator.sh [admission|peer]" >&2
  exit 2
  ;;
esac
