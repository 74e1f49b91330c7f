#!/usr/bin/env bash
# Runs golangci-lint, which includes go vet, on the Go files, tests included, that were added after the baseline commit.
# Older files are left out, also where they were moved.
set -euo pipefail
cd "$(dirname "$0")/.."
# A cache shared with another checkout replays findings under its paths, and they would not count as findings in new files.
export CGO_ENABLED=0 GOLANGCI_LINT_CACHE=$PWD/.cache/lint
# Less garbage collection is faster. The limit is there because the linter loads every dependency.
export GOGC=400 GOMEMLIMIT=8GiB
baseline=67f62d7

if ! git cat-file -e "$baseline^{commit}" 2>/dev/null; then
  echo "commit $baseline is not in this clone, so new files cannot be told from old ones; run: git fetch --unshallow" >&2
  exit 2
fi
linter=${GOLANGCI_LINT:-$(go tool -modfile=tools/lint/go.mod -n golangci-lint)}
config=$PWD/.golangci.yml
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

module_of() {
  local dir
  dir=$(dirname "$1")
  until [[ -f $dir/go.mod ]]; do dir=$(dirname "$dir"); done
  echo "$dir"
}

# One line per new file: its module, and its path in that module.
{
  git diff --find-renames=40% -l0 --diff-filter=A --name-only "$baseline" -- '*.go'
  git ls-files --others --exclude-standard -- '*.go'
} | while read -r file; do
  if [[ $file != */testdata/* ]] && ! grep -qE '^//go:build (ignore|tools)$' "$file"; then
    module=$(module_of "$file")
    echo "$module ${file#"$module"/}"
  fi
done >"$work/new"

# report FILE prints the findings in new files, and fails if there is one.
report() {
  awk -F: 'NR == FNR { new[$0]; next } { sub(/^\.\//, "") } $1 in new { print; found = 1 } END { exit found }' "$work/files" "$1"
}

check_module() (
  local packages
  awk -v module="$1" '$1 == module { print $2 }' "$work/new" >"$work/files"
  packages=$(xargs -n1 dirname <"$work/files" | sort -u | sed 's|^|./|')
  echo "== golangci-lint on $(wc -l <"$work/files") new files of module $1"
  cd "$1"
  # shellcheck disable=SC2086 # a list of packages
  "$linter" run --config "$config" --issues-exit-code=0 --max-issues-per-linter=0 --max-same-issues=0 --uniq-by-line=false \
    --show-stats=false --output.text.print-issued-lines=false --output.text.colors=false $packages >"$work/lint" || return 1
  # Code that does not compile fails the run in any file: its package was not analysed.
  if grep -q '(typecheck)$' "$work/lint"; then
    cat "$work/lint" >&2
    return 1
  fi
  # The linter prints paths from the root of the repository.
  sed "s|^$1/||" "$work/lint" | report -
)

failed=0
for module in $(cut -d' ' -f1 "$work/new" | sort -u); do
  check_module "$module" || failed=1
done
exit "$failed"
