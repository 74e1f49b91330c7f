#!/bin/sh
# Builds portcullis in the copy of the repository that pre-commit keeps, and runs it where it was called.
# It compares a commit with HEAD, and a push or "pre-commit run --from-ref" with the first revision of that range.
set -eu

has_commit() {
  git rev-parse --verify --quiet "$1" >/dev/null 2>&1
}

base=${PRE_COMMIT_FROM_REF:-HEAD}

# A first commit has no base, a checkout is no change, and a merge brings in changes that have been reviewed.
if ! has_commit HEAD || [ -n "${PRE_COMMIT_CHECKOUT_TYPE:-}" ] || has_commit MERGE_HEAD; then
  base=
fi

for argument; do
  case $argument in --base | --base=* | --no-render) base= ;; esac
done

has_paths=false previous=
for argument; do
  case $previous in
  "" | --base | --charts | --config | --crds | --policies) ;; # The subcommand, or the value of a flag.
  *)
    if [ -e "$argument" ]; then
      has_paths=true
    fi
    # pre-commit does not tell a hook about --all-files. An unchanged file among the paths shows it.
    if [ -n "$base" ] && [ -f "$argument" ] && git diff --quiet --merge-base "$base" -- "$argument"; then
      base=
    fi
    ;;
  esac
  previous=$argument
done

if [ -n "$base" ]; then
  set -- "$@" --base "$base"

  # A deleted file cannot be named, so the whole repository is compared.
  if ! git diff --quiet --no-renames --diff-filter=D --merge-base "$base" -- '*.yaml' '*.yml' '*.json' '*.tpl'; then
    set -- "$@" .
    has_paths=true
  fi
fi
if [ "$has_paths" = false ]; then
  exit 0
fi

repository=$(cd "$(dirname "$0")/.." && pwd)
go build -C "$repository" -tags bridge -o bin/portcullis ./cmd/portcullis
exec "$repository/bin/portcullis" "$@"
