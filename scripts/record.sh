#!/usr/bin/env bash
# "record.sh NAME ARGUMENT ..." is go test, which also keeps its results as NAME.json in the folder TEST_RESULTS, or .cache/test-results.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
results=${TEST_RESULTS:-$root/.cache/test-results}
gotestsum=$(go tool -C "$root" -modfile=tools/gotestsum/go.mod -n gotestsum)

mkdir -p "$results"
exec "$gotestsum" --format standard-quiet --hide-summary skipped --jsonfile "$results/$1.json" -- "${@:2}"
