#!/usr/bin/env bash
# Deploys config/default, or the folder of config that CONFIG names, with the image IMG names, to the cluster kubectl points
# at. COMPONENTS="configmap-webhook cert-manager" adds those optional folders. The image goes into an overlay below .cache, so that no file of
# the repository is edited. Arguments, such as --dry-run=server, go to kubectl apply.
set -euo pipefail
cd "$(dirname "$0")/.."

image=${IMG:-portcullis:latest}
kubectl=${KUBECTL:-kubectl}
config=${CONFIG:-default}
if [[ ! -f config/$config/kustomization.yaml ]]; then
  echo "CONFIG must be default or separate-webhooks, and is \"$config\"" >&2
  exit 2
fi
components=""
for component in ${COMPONENTS:-}; do
  if [[ $component != configmap-webhook && $component != cert-manager ]]; then
    echo "COMPONENTS may list configmap-webhook and cert-manager, and has \"$component\"" >&2
    exit 2
  fi
  components+="${components:+, }../../config/$component"
done
if [[ ! $image =~ ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$ ]]; then
  echo "IMG must be the name of an image, such as registry.example.com/portcullis-gitlab:1.0, and is \"$image\"" >&2
  exit 2
fi

# A colon in the last part of the name starts the tag; one before it belongs to the port of the registry.
name=$image pin=""
if [[ $image == *@* ]]; then
  name=${image%%@*} pin="digest: \"${image#*@}\""
elif [[ ${image##*/} == *:* ]]; then
  name=${image%:*} pin="newTag: \"${image##*:}\""
fi
mkdir -p .cache/deploy
cat >.cache/deploy/kustomization.yaml <<YAML
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../config/$config
components: [$components]
images:
  - name: portcullis
    newName: "$name"
    ${pin:-newTag: latest}
YAML

exec "$kubectl" apply --server-side -k .cache/deploy "$@"
