#!/usr/bin/env bash
# Regenerates internal/kube/gitopscrds/schemas.zip. Run it after raising a version in tools/flux-apis or below.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
generator=${CONTROLLER_GEN:-$(go tool -modfile=tools/controller-gen/go.mod -n controller-gen)}
cp tools/flux-apis/* "$work"
# flux_crds FOLDER generates the CRDs of the Flux that go.mod requires.
flux_crds() {
  go mod vendor
  # Clusters still run the beta versions that the newest Flux leaves out of its CRDs.
  grep -rl kubebuilder:skipversion vendor/github.com/fluxcd | xargs sed -i.bak /kubebuilder:skipversion/d
  "$generator" crd:maxDescLen=0 "paths={$(go list -tags tools -f '{{join .Imports ","}}' .)}" "output:dir=$1"
}
(
  cd "$work"
  flux_crds crds
  rm -rf vendor
  go get github.com/fluxcd/{helm-controller/api@v1.7.3,image-{automation,reflector}-controller/api@v1.3.0} \
    github.com/fluxcd/{{kustomize,source}-controller/api@v1.10.3,notification-controller/api@v1.10.2}
  go mod tidy
  flux_crds newest-flux
)
module() { go mod download -C test/applicationsets -json "$1" | sed -n 's|.*"Dir": "\(.*\)".*|\1|p'; }
argocd=$(module github.com/argoproj/argo-cd/v3@v3.6.7)
gateway=$(module sigs.k8s.io/gateway-api@v1.6.3)
certificates=$(module github.com/cert-manager/cert-manager@v1.21.3)
secrets=$(module github.com/external-secrets/external-secrets@v1.3.2)
prometheus=$(module github.com/prometheus-operator/prometheus-operator@v0.94.1)
# The experimental channel of Gateway API has all fields of the standard one.
go run -C internal/kube/gitopscrds generate.go "$work"/{crds,newest-flux}/*.yaml "$argocd"/manifests/crds/*-crd.yaml \
  "$gateway"/config/crd/experimental/gateway.networking.k8s.io_*{routes,gateways,classes,grants,sets,policies}.yaml \
  "$certificates"/deploy/crds/cert-manager.io_*.yaml "$secrets"/config/crds/bases/*external-secrets.io_*.yaml \
  "$prometheus"/example/prometheus-operator-crd-full/*.yaml
