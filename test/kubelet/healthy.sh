#!/usr/bin/env bash
# Installs, verifies and upgrades examples/gitlab.yaml in a new kind cluster, and deletes the cluster. See README.md.
set -euo pipefail
cd "$(dirname "$0")/../.."

mode=${1:-}
charts=${GITLAB_CHARTS:-fixed}
if [[ ! $mode =~ ^(real|stand-in)$ || ! $charts =~ ^(fixed|maintained)$ ]]; then
  echo "usage: [GITLAB_CHARTS=fixed|maintained] bash test/kubelet/healthy.sh real|stand-in [FLAGS OF GO TEST]" >&2
  exit 2
fi
shift

for program in go docker kind kubectl helm; do
  if ! command -v "$program" >/dev/null; then
    echo "$program is not on the PATH" >&2
    exit 2
  fi
done

cluster=portcullis-healthy-$$
results=$PWD/.cache/healthy
work=$(mktemp -d)
export CGO_ENABLED=0 PATH=$work:$PATH
export KUBELET_KUBECONFIG=$work/kubeconfig OPERATOR_IMAGE=registry.example.com/portcullis-gitlab:healthy

clean_up() {
  kind delete cluster --name "$cluster" --kubeconfig "$KUBELET_KUBECONFIG"
  rm -r "$work"
}
trap clean_up EXIT

echo "== charts"
# The operator pulls no chart here, so it needs no signing key.
if [[ $charts == maintained ]]; then
  go run ./scripts/retrieve-charts -maintained -to "$work/maintained" -keyserver '' >/dev/null
  printf '%s\n' "$work"/maintained/gitlab-*.tgz | sed -E 's/.*gitlab-(.*)\.tgz$/\1/' | sort -V | tail -n 2 >"$work/versions"
else
  printf '%s\n' 10.2.4 10.3.0 >"$work/versions"
fi
from=$(head -n 1 "$work/versions") to=$(tail -n 1 "$work/versions")
go run ./scripts/retrieve-charts -versions "$work/versions" -keyserver ''

echo "== programs and images"
go build -tags bridge -o "$work/portcullis" ./cmd/portcullis
docker build --file Dockerfile.bridge --build-arg CHART_KEYSERVER= --tag "$OPERATOR_IMAGE" .
if [[ $mode == real ]]; then
  # The node pulls GitLab's images itself, so the disk holds no second copy in Docker.
  images=registry.example.com/servers:stand-in
  docker build --tag "$images" test/kubelet/image
else
  images=$(bash test/kubelet/image/build.sh charts "${from%.*}" "${to%.*}")
fi

echo "== cluster"
kind create cluster --name "$cluster" --kubeconfig "$KUBELET_KUBECONFIG" --wait 5m
xargs kind load docker-image --name "$cluster" "$OPERATOR_IMAGE" <<<"$images"
# No stand-in may stay in Docker under the name of a real image.
xargs docker image rm "$OPERATOR_IMAGE" <<<"$images"

echo "== scenario"
mkdir -p "$results"
# Each wait of the test has its own limit. The timeout of go test would end it before it saves the logs.
go test ./test/kubelet -count=1 -v -timeout 0 -run TestHealthy -artifacts -outputdir "$results" \
  -from-chart "$from" -to-chart "$to" "$@"
