#!/usr/bin/env bash
# Builds the previous release in a new folder, and prints the variables with which the tests upgrade from it.
set -euo pipefail
if (($# != 1)); then
  echo "usage: bash scripts/previous_release.sh NEW_FOLDER" >&2
  exit 2
fi
root=$(dirname "$0")/..

# previous_tag prints the highest version among the earlier commits. A release candidate does not count.
previous_tag() {
  git -C "$root" tag --merged HEAD --no-contains HEAD --sort=version:refname |
    sed -En '/^v[0-9]+\.[0-9]+\.[0-9]+$/p' | tail -n 1
}

# The file names the last release also if it has no tag.
release=$(previous_tag)
release=${release:-$(<"$root/test/compatibility/release")}
if ! git -C "$root" cat-file -e "$release^{commit}" 2>/dev/null; then
  echo "the previous release \"$release\" is not in this clone; fetch the whole history with its tags" >&2
  exit 1
fi

echo "building the previous release, $release ..." >&2
mkdir "$1"
folder=$(cd "$1" && pwd)
git -C "$root" archive --output "$folder/source.tar" "$release"
tar -xf "$folder/source.tar" -C "$folder"
CGO_ENABLED=0 go build -C "$folder" -tags bridge -buildvcs=false -o bin/manager ./cmd/manager

echo "PREVIOUS_MANAGER=$folder/bin/manager"
echo "PREVIOUS_CHART=$folder/charts/portcullis"
