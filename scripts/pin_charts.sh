#!/usr/bin/env bash
# Pins charts in CHART_VERSIONS, so that a release bundles them, if the samples pass against their archives, and if they and the
# maintained minors are supported. Of each minor of the GitLab chart it takes the newest patch, in place of the one that is listed.
# The arguments are a further line of that file, such as 10.4.1. Without any, it pins all charts of the file that have no pin.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export CHART_KEYSERVER= # Pins need no signing key.
CGO_ENABLED=0 go build -o "$work/" ./scripts/retrieve-charts

# newest prints a list of versions with the newest patches. The first line of a list may have no pin, so it gets a comment there.
newest() {
  { echo "#" && cat; } >"$work/old"
  "$work/retrieve-charts" -versions "$work/old" -newest-patches | tail -n +2
}

# The first line is the default of other scripts. It has no pin, and follows the pinned chart to its newest patch.
default=$(head -n1 CHART_VERSIONS | newest)
tail -n +2 CHART_VERSIONS | newest >"$work/current"
if (($# > 0)); then
  # Besides the new line: the charts that have a pin, which an add-on builds on, and the patches that took the place of one.
  { echo "$*" && { grep -E ' (sha256|files):[0-9a-f]{64}$' CHART_VERSIONS || true; }; } | newest >"$work/wanted"
else
  cp "$work/current" "$work/wanted"
fi
{ echo "#" && cat "$work/wanted"; } >"$work/list"
"$work/retrieve-charts" -versions "$work/list" -to "$work/charts" >"$work/pins"
bash scripts/check_bundle.sh "$work/charts"
# The operator also pulls the maintained minors that a release does not bundle.
cp -R "$work/charts" "$work/supported"
"$work/retrieve-charts" -maintained -with-previous -to "$work/supported" >/dev/null
bash scripts/check_support.sh "$work/supported"

# A second pin of one version must agree with the first, which the list checks when it is read.
{ echo "$default" && cat "$work/current" && { grep -vxFf "$work/current" "$work/pins" || true; }; } >"$work/pinned"
"$work/retrieve-charts" -versions "$work/pinned" -pinned -to "$work/charts"
cp "$work/pinned" CHART_VERSIONS
echo "== added to CHART_VERSIONS"
cat "$work/pins"
