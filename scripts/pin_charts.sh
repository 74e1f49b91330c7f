#!/usr/bin/env bash
# Pins charts in CHART_VERSIONS, so that a release bundles them, if the samples pass against their archives.
# The arguments are a line of that file, such as 10.4.1. Without any, it pins all charts of the file that have no pin.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export CHART_KEYSERVER= # Pins need no signing key.
CGO_ENABLED=0 go build -o "$work/" ./scripts/retrieve-charts

list=CHART_VERSIONS
if (($# > 0)); then
  # The samples of an add-on need the charts that it builds on.
  "$work/retrieve-charts" -pinned -to "$work/charts"
  list=$work/list
  echo "$*" >"$list"
fi
"$work/retrieve-charts" -versions "$list" -to "$work/charts" >"$work/pins"
bash scripts/check_bundle.sh "$work/charts"

# A second pin of one version must agree with the first, which the list checks when it is read.
{ cat CHART_VERSIONS && { grep -vxFf CHART_VERSIONS "$work/pins" || true; }; } >"$work/pinned"
"$work/retrieve-charts" -versions "$work/pinned" -pinned -to "$work/charts"
cp "$work/pinned" CHART_VERSIONS
echo "== added to CHART_VERSIONS"
cat "$work/pins"
