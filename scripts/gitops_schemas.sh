#!/usr/bin/env bash
# Regenerates internal/kube/gitopscrds/schemas.zip. Run it after raising Flux in tools/flux-apis or Argo CD in test/applicationsets.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
generator=${CONTROLLER_GEN:-$(go tool -modfile=tools/controller-gen/go.mod -n controller-gen)}
cp tools/flux-apis/* "$work"
(
  cd "$work"
  go mod vendor
  # Clusters still run the beta versions that the newest Flux leaves out of its CRDs.
  grep -rl kubebuilder:skipversion vendor/github.com/fluxcd | xargs sed -i.bak /kubebuilder:skipversion/d
  "$generator" crd:maxDescLen=0 "paths={$(go list -tags tools -f '{{join .Imports ","}}' .)}" output:dir=crds
)
argocd=$(go mod download -C test/applicationsets -json github.com/argoproj/argo-cd/v3 | sed -n 's|.*"Dir": "\(.*\)".*|\1|p')
go run -C internal/kube/gitopscrds generate.go "$work"/crds/*.yaml "$argocd"/manifests/crds/*-crd.yaml
