#!/usr/bin/env bash
# Brings up a cluster of its own, installs the definitions, runs the specs that carry the e2e tag, and ends the cluster.
set -euo pipefail
# shellcheck disable=SC2034 # read by lib.sh
cluster_name=e2e
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"

trap 'kill "${flux_build:-}" 2>/dev/null || true; cluster down --purge >&2' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
cluster up
use_cluster
build_command
build_manager
install_definitions
# What a person deploys is read by a real API server, which keeps none of it.
kubectl create namespace portcullis-system >/dev/null
for config in default separate-webhooks; do
  CONFIG=$config IMG=registry.example.com:5000/portcullis:1.0 bash scripts/deploy.sh --dry-run=server -o name
done
go build -modfile=tools/helm/go.mod -o bin/helm helm.sh/helm/v3/cmd/helm
export HELM=$root/bin/helm HELM_CHARTS=${charts:?} CHART_VERSION=10.4.1 MANAGER=$root/bin/manager PORTCULLIS=$root/bin/portcullis
# The specs wait for much of their time, in which Flux is compiled. Those that need it come last.
CGO_ENABLED=0 nice go build -C test/cluster/flux tool &
flux_build=$!
go test -tags bridge,e2e -count=1 -p 1 -timeout 30m ./internal/controller/... ./test/e2e/... -skip '^TestManager$'
go test -tags bridge,e2e -count=1 -timeout 30m ./test/e2e -ginkgo.label-filter='!flux'
wait "$flux_build"
flux_build=
cluster up --flux >/dev/null
go test -tags bridge,e2e -count=1 -timeout 45m ./test/e2e -ginkgo.label-filter=flux
