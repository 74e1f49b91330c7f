#!/usr/bin/env bash
# Builds the stand-in under the name of each image that the suite runs, and prints those names.
set -euo pipefail
charts=${1:?usage: bash test/kubelet/image/build.sh FOLDER_WITH_CHARTS [OLD_MINOR NEW_MINOR]}
here=$(dirname "$0")

# The example runs every component that testdata/gitlab.yaml runs.
images=$(
  for minor in "${2:-10.2}" "${3:-10.3}"; do
    sed "s/minor: .*/minor: '$minor'/" "$here/../../../examples/gitlab.yaml" |
      portcullis render --charts "$charts" -f - || exit
  done | grep -o 'registry\.gitlab\.com/[a-z/-]*:[a-z0-9.-]*' | sort -u
)

for image in $images registry.example.com/servers:stand-in; do
  role=$(basename "${image%:*}" -ee)
  docker build --quiet --tag "$image" --build-arg "ROLE=${role#gitlab-}" --build-arg "TAG=${image##*:}" "$here" >&2
  echo "$image"
done
