#!/usr/bin/env bash
# Prints the ratios of docs/project/measurements.md. Each compares two things in one run on this machine; the absolute times mean little.
# Optional absolute paths: HELM, KUSTOMIZE and FLATE (programs), RELEASES (real charts with values), PUBLISHED_CHARTS (a folder with gitlab-10.3.0.tgz),
# LARGE (Git checkouts as DIR:FILE, with a file to edit) and EARLIER (an earlier build of the command).
# With REPEAT_BELOW, such as 2s, a run that takes more CPU time is not repeated for a median.
# With an argument, such as "Fleet|Large", it runs only those benchmarks of the command.
set -euo pipefail
cd "$(dirname "$0")/.."
export CGO_ENABLED=0

echo "== whole runs of the command against its peers"
go build -tags bridge -o bin/ ./cmd/portcullis
[[ -n ${HELM:-} ]] || go build -modfile=tools/helm/go.mod -o bin/helm helm.sh/helm/v3/cmd/helm
go test ./test/speed -run '^$' -bench "${1:-.}" -benchtime 1x -timeout 30m -args -portcullis "$PWD/bin/portcullis" -helm "${HELM:-$PWD/bin/helm}" \
  -flate "${FLATE:-}" -releases "${RELEASES:-}" -large "${LARGE:-}" -earlier "${EARLIER:-}" -published "${PUBLISHED_CHARTS:-}" \
  -kustomize "${KUSTOMIZE:-}" -repeat-below "${REPEAT_BELOW:-1h}"
[[ $# -eq 0 ]] || exit 0
echo "== warm schema check against the Helm SDK's own"
go test -tags bridge ./internal/chart/schema -run '^$' -bench SchemaCheck -benchtime 2s
echo "== a review of 12,000 unknown keys against one of 1,500, and against the API server's timeout"
go test -tags bridge ./webhooks -run '^$' -bench UnknownKeys -benchtime 5x
INSTANCES=${INSTANCES:-200} IDLE=${IDLE:-10m} bash scripts/bench_operator.sh
echo "== an unchanged pass against the first pass of the same resource"
KUBEBUILDER_ASSETS="$(go run -C test/cluster . assets)"
export KUBEBUILDER_ASSETS
go test -tags bridge ./test/envtest/gitlabcore -run '^$' -bench UnchangedPass -benchtime 20x
echo "== what 1,000 resources on one connection ask of Harbor, each"
go test -tags bridge ./test/envtest/harbor -run '^$' -bench Requests -benchtime 1x
echo "== the bytes of Secrets for deleting 100 Robots against 10"
go test -tags bridge ./test/envtest/harbor -run '^$' -bench DeletionBytes -benchtime 1x
echo "== portcullis validate on all cores against one, and against kubectl-validate and kubeconform, which check less"
for peer in sigs.k8s.io/kubectl-validate@v0.0.4 github.com/yannh/kubeconform/cmd/kubeconform@v0.8.0; do
  GOBIN=$PWD/bin/peers timeout 10m go install "$peer" || echo "not measured: $peer"
done
go test -tags bridge ./cmd/portcullis -run '^$' -bench Validate -benchtime 1x -timeout 30m -args -peers "$PWD/bin/peers"
echo "== the keys of a full GitLabSecrets against openssl and ssh-keygen making the same ones"
go test ./internal/gitlab/secretgen/recipe -run '^$' -bench FullManifest -benchtime 5x
echo "== a neighbour's apply, first reconcile and keys while tenants attack for ATTACK_TIME (5m), against the same without"
go build -tags bridge -o bin/manager ./cmd/manager
MANAGER=$PWD/bin/manager go test -tags bridge -timeout 30m ./test/envtest/manager -run '^$' -bench Neighbour -benchtime 1x
echo "== 1,000 instances to Ready against the first 100"
MANAGER=$PWD/bin/manager go test -tags bridge -timeout 30m ./test/envtest/manager -run '^$' -bench Instances -benchtime 1x
