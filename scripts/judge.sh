#!/usr/bin/env bash
# Runs the differential suite against real Flux or real Argo CD, or the GitLab journey under Argo CD. test/judge/README.md has the settings.
# The cluster and the controllers get a network namespace with nothing but loopback, so this needs Linux.
set -euo pipefail
part=${1:-}
if [[ ! $part =~ ^(flux|argocd|journey)$ ]]; then
  echo "usage: bash scripts/judge.sh flux|argocd|journey" >&2
  exit 2
fi
cluster_name=judge-$part
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
own=$root/.cache/$cluster_name
up=(up)
if [[ $part == flux ]]; then
  up+=(--flux)
else
  : "${ARGOCD:?must name the program argocd}" "${ARGOCD_CRDS:?must name the folder manifests/crds of Argo CD}"
fi
trap 'cluster down --purge >&2' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# Whatever needs the network comes first: the programs of the cluster, and the modules of the tests.
if [[ ${2:-} != isolated ]]; then
  cluster "${up[@]}" >/dev/null
  cluster down --purge >&2
  go mod download
  as_root=()
  ((EUID == 0)) || as_root=(--map-root-user)
  unshare --net "${as_root[@]}" bash scripts/judge.sh "$part" isolated
  exit
fi

# The servers then spend memory instead of processor time.
export GOGC=${GOGC:-400}
ip link set lo up
# The API server does not start without an address to advertise, which it takes from the default route.
ip address add 192.0.2.1/32 dev lo
ip route add default dev lo
cluster "${up[@]}" >/dev/null
use_cluster
build_command "$own"
export PORTCULLIS=$root/bin/portcullis
# These seeds have been run, so that a new disagreement is a regression.
export JUDGE_FIRST_SEED=${JUDGE_FIRST_SEED:-1000}
case $part in
flux) JUDGE_KUBECONFIG=$KUBECONFIG go test -tags bridge,e2e -count=1 -timeout 3h -v ./test/judge -run '^TestFlux$' ;;
argocd) JUDGE_KUBECONFIG=$KUBECONFIG go test -tags bridge,e2e -count=1 -timeout 3h -v ./test/judge -run '^TestArgoCD$' ;;
journey)
  build_manager "$own"
  install_definitions
  HELM_CHARTS=${charts:?} MANAGER=$root/bin/manager go test -tags bridge,e2e -count=1 -timeout 45m ./test/e2e -ginkgo.label-filter=argocd
  ;;
esac
