#!/usr/bin/env bash
# Fails if a generated file is stale, go.mod is untidy, or a workflow or new code has a lint finding.
# The argument "sources" leaves out the Go linter.
set -euo pipefail
cd "$(dirname "$0")/.."
# Less garbage collection makes the compiler faster.
export CGO_ENABLED=0 GOGC=400

# snapshot prints the id of the work tree's content, using an index of its own.
snapshot() (
  dir=$(mktemp -d)
  trap 'rm -rf "$dir"' EXIT
  export GIT_INDEX_FILE=$dir/index
  git add --all && git write-tree
)

echo "== generated files"
before=$(snapshot)
bash scripts/generate.sh
after=$(snapshot)
if ! git --no-pager diff --exit-code --stat "$before" "$after"; then
  echo "these generated files were stale and have been rewritten; commit them" >&2
  exit 1
fi
go mod tidy -diff
echo "== workflows"
go tool -modfile=tools/actionlint/go.mod actionlint .github/workflows/*.yml
[[ ${1:-} == sources ]] || bash scripts/lint.sh
