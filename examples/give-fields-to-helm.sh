#!/usr/bin/env bash
# Step 3 of docs/gitlab/back-to-helm.md: makes Helm the owner of the operator's fields, and removes the operator's labels.
# The argument is the GitLabCore with its status, as it was saved before it was deleted.
set -euo pipefail
saved=${1:?usage: bash give-fields-to-helm.sh gitlabcore.yaml}

field() { kubectl patch --local -f "$saved" --type merge -p '{}' -o "jsonpath={$1}"; }
namespace=$(field .metadata.namespace)
name=$(field .metadata.name)
owned="operator.gitlab.com/release-name=$name,operator.gitlab.com/release-namespace=$namespace,operator.gitlab.com/release-kind=gitlabcore"
kinds=$(field '.status.renderedKinds[*]' | tr ' ' '\n' | sed -E 's|^(.+)/(.+)/(.+)$|\3.\2.\1|; s|^v1/||' | paste -sd, -)

# shellcheck disable=SC2016 # the variables of a Go template
kubectl -n "$namespace" get "$kinds" -l "$owned" --show-managed-fields -o go-template='
  {{- range $o := .items}}{{range $i, $m := .metadata.managedFields}}{{if eq $m.manager "gitlabcore-controller"}}
  {{- if eq $m.operation "Apply"}}{{$o.kind}} {{$o.apiVersion}} {{$o.metadata.name}} {{$i}}{{"\n"}}{{end}}{{end}}{{end}}{{end}}' |
  sed -E 's|^([^ ]+) ([^ ]+)/([^ ]+) |\1.\3.\2/|; s|^([^ ]+) v1 |\1/|' |
  while read -r object index; do
    kubectl -n "$namespace" patch "$object" --type json -p '[
      {"op":"test","path":"/metadata/managedFields/'"$index"'/manager","value":"gitlabcore-controller"},
      {"op":"replace","path":"/metadata/managedFields/'"$index"'/manager","value":"helm"}]'
  done
kubectl -n "$namespace" label "$kinds" -l "$owned" \
  operator.gitlab.com/release-name- operator.gitlab.com/release-namespace- operator.gitlab.com/release-kind-
