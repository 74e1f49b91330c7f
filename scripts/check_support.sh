#!/usr/bin/env bash
# Says whether Portcullis supports the archives of GitLab's chart in a folder, in one row for each chart and subject.
# Before that, it lists what each minor adds, and requires a verdict for each addition in test/additions/verdicts.yaml.
# Without a folder, it retrieves the newest patch of each maintained minor from CHART_REPOSITORY, by default GitLab's.
# It also takes the minor before those, because only that shows a value which a patch adds to all maintained minors.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
export CGO_ENABLED=0 CHART_KEYSERVER=
if (($# > 1)) || [[ -n ${1:-} && ! -d $1 ]]; then
  echo "usage: bash scripts/check_support.sh [FOLDER]" >&2
  exit 2
elif [[ -n ${1:-} ]]; then
  folder=$(cd "$1" && pwd)
else
  folder=$(mktemp -d)
  trap 'rm -rf "$folder"' EXIT
  go run -C "$root" ./scripts/retrieve-charts -maintained -with-previous -to "$folder" >/dev/null
fi
# Without a list of packages, go test shows what a passing test prints.
classified=true
go test -C "$root/test/additions" -tags bridge -vet=off -run '^TestEachAdditionIsClassified$' -charts "$folder" ||
  classified=false
go test -C "$root/test/routes" -tags bridge -vet=off -timeout 1h -run '^TestTheChartsAreSupported$' -support "$folder"
if [[ $classified == false ]]; then
  echo "FAILED: the check of the charts' additions, above" >&2
  exit 1
fi
