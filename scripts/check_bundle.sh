#!/usr/bin/env bash
# Checks the manual's GitLabCore and the samples against every chart archive in a folder, by default those that a release bundles.
# It fails on an error, on a warning other than ObjectSkipped, and on anything that could not be checked. PORTCULLIS names a built command.
set -euo pipefail
shopt -s nullglob
bundle=$(cd "${1:-$(dirname "$0")/../charts}" && pwd)
cd "$(dirname "$0")/.."
samples=config/samples
if [[ -z ${PORTCULLIS:-} ]]; then
  CGO_ENABLED=0 go build -tags bridge -o bin/ ./cmd/portcullis
  PORTCULLIS=bin/portcullis
fi
failed=0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# check WHAT [CHARTS] validates the resources on standard input.
check() {
  echo "== $1"
  "$PORTCULLIS" validate --no-cache --fail-on-warning --charts "${2:-$bundle}" -
}

# at VERSION FILE prints a file with a fixed chart version, in the resource or in the ConfigMap that it refers to.
at() {
  sed -E "s/^    type: Patch$/    type: Static/; s/^    minor: .*/    version: $1/; s/^(    version|  chartVersion): [0-9].*/\1: $1/" "$2"
}

# instance prints what an add-on builds on.
instance() {
  cat "$samples/gitlabcore_v2alpha1_components.yaml"
  echo ---
  [[ $1 == siphon ]] || { cat "$samples/siphon_v2alpha1.yaml" && echo ---; }
}

archives=("$bundle"/*.tgz)
if ((${#archives[@]} == 0)); then
  echo "no chart archives in $bundle; run: task retrieve-charts" >&2
  exit 2
fi
for archive in "${archives[@]}"; do
  file=$(basename "$archive" .tgz)
  chart=${file%%-*} version=${file#*-}
  case $chart in
  gitlab)
    # Beside newer charts, one that is bundled as a step of an upgrade would get the warning MinorUnmaintained.
    mkdir "$work/$file"
    cp "$archive" "$work/$file"
    for sample in examples/gitlab.yaml "$samples"/gitlabcore_*.yaml; do
      at "$version" "$sample" | check "$sample with $file" "$work/$file" || failed=1
    done
    ;;
  siphon | orbit)
    sample=$samples/${chart}_v2alpha1.yaml
    { instance "$chart" && at "$version" "$sample"; } | check "$sample with $file" || failed=1
    ;;
  *)
    echo "no sample uses $archive" >&2
    failed=1
    ;;
  esac
done
((failed == 0)) || echo "FAILED: correct the samples, or remove the chart from CHART_VERSIONS and from $bundle" >&2
exit "$failed"
