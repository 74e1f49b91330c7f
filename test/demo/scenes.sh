#!/usr/bin/env bash
# Drives the operator with kubectl and the command, as a person would, through the cases that the demo's tour leaves out.
# It fails if a command ends otherwise than it should. Its charts are stand-ins, and some refusals here are only theirs.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../../scripts/demo_lib.sh
source "$(dirname "$0")/../../scripts/demo_lib.sh"

clean_up_on_exit
start_cluster
charts_port=$(free_port 18285)
start_operator --release-webhook --release-chart-hosts "127.0.0.1:$charts_port"
reset_gitlab
kubectl delete --ignore-not-found -f test/demo/policy.yaml >/dev/null

title "A file with several mistakes gets one answer"
refused SchemaViolation portcullis validate test/demo/refused.yaml
refused SchemaViolation kubectl apply -f test/demo/refused.yaml

title "A HelmRelease of Flux, in a namespace that asks for it: refused by the cluster as well"
for definitions in $(bash scripts/release_definitions.sh flux); do
  kubectl apply --server-side -f "$definitions" >/dev/null
done
kubectl wait --for=condition=Established crd --all --timeout=60s >/dev/null
install_release_webhooks "${webhook_port:?}"
serve_charts "$charts_port" "$state/repository"
show kubectl create namespace web
show kubectl label namespace web portcullis.dev/gate=enforce
sed "s|PORT|$charts_port|" test/demo/release.yaml >"$state/release.yaml"
show cat "$state/release.yaml"
show kubectl -n web apply -f "$state/release.yaml"
typo='{"spec":{"values":{"image":{"tagg":"2.0"}}}}'
is_refused() { ! kubectl -n web patch helmrelease web --type merge --dry-run=server -p "$typo"; }
wait_until 90 "the chart of the release to be downloaded" is_refused
refused SchemaViolation kubectl -n web patch helmrelease web --type merge -p "$typo"
kubectl delete namespace web --wait=false >/dev/null
kill "${charts_pid:?}"

title "A valid GitLabCore: rendered, applied, ready"
show kubectl apply -f test/demo/gitlab.yaml
show kubectl -n gitlab get gitlabcore demo
show kubectl -n gitlab wait --for=condition=Ready gitlabcore/demo --timeout=180s
show kubectl -n gitlab get gitlabcore demo
show kubectl -n gitlab get deployments,statefulsets,jobs

title "Its Secrets were there before its first pod: the Operator made them, without a Job"
show kubectl -n gitlab get gitlabsecrets demo
show kubectl -n gitlab get secrets,pods --sort-by=.metadata.creationTimestamp -o custom-columns=KIND:.kind,NAME:.metadata.name,CREATED:.metadata.creationTimestamp

title "A ReleasePolicy on a value that only the chart sets: offline, for what runs, and for a change"
refused PolicyViolated portcullis validate --policies test/demo/policy.yaml test/demo/gitlab.yaml
show kubectl apply -f test/demo/policy.yaml
breaks_policy() { [[ $(kubectl -n gitlab get gitlabcore demo -o 'jsonpath={.status.policies.broken}') == *production* ]]; }
wait_until 60 "the policy to be reported" breaks_policy
show kubectl -n gitlab get gitlabcore demo -o 'jsonpath={.status.phase}: {.status.conditions[?(@.type=="ConfigWarning")].message}{"\n"}'
refused PolicyViolated kubectl -n gitlab patch gitlabcore demo --type merge -p '{"spec":{"chart":{"values":{"gitlab":{"webservice":{"minReplicas":0}}}}}}'
show kubectl delete -f test/demo/policy.yaml

title "Two minors later: what each chart on the way refuses and changes, and then the upgrade itself"
show kubectl apply -f test/demo/upgrade.yaml
show kubectl -n gitlab wait --for=condition=Ready gitlabcore/older --timeout=180s
kubectl -n gitlab get gitlabcore older -o yaml >"$state/older.yaml"
show portcullis plan upgrade --to 10.5.0 "$state/older.yaml"
show kubectl -n gitlab patch gitlabcore older --type merge -p '{"spec":{"version":{"version":"10.5.0"}}}'
past_first_hop() { [[ $(kubectl -n gitlab get gitlabcore older -o 'jsonpath={.status.upgrade.hop} {.status.version}') =~ ^2|10\.5\.0$ ]]; }
wait_until 240 "the second upgrade step" past_first_hop
show portcullis status older -n gitlab
watch_upgrade older 10.5.0 || fail "the upgrade did not reach chart 10.5.0"
show kubectl -n gitlab delete gitlabcore older --timeout=90s

title "A deleted object comes back"
show kubectl -n gitlab delete deployment demo-webservice-default
wait_until 60 "the Deployment to come back" kubectl -n gitlab get deployment demo-webservice-default
show kubectl -n gitlab get deployment demo-webservice-default

title "A Secret that holds data, deleted by hand: reported, not regenerated"
ready_is() { [[ $(kubectl -n gitlab get gitlabsecrets demo -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}') == "$1" ]]; }
show kubectl -n gitlab delete secret demo-rails-secret
wait_until 60 "the report" ready_is False
show kubectl -n gitlab get gitlabsecrets demo
show portcullis status demo -n gitlab

title "Plan offline which Secrets are generated and which need you"
kubectl -n gitlab get gitlabsecrets demo -o yaml >"$state/gitlabsecrets.yaml"
# The Secrets go through a pipe: their values are written nowhere.
command_line kubectl -n gitlab get secrets -o yaml
echo "and, with that as its input:"
kubectl -n gitlab get secrets -o yaml |
  refused reported portcullis plan secrets "$state/gitlabsecrets.yaml" --existing -

title "Restored from a backup, or forced: with the record gone, fresh values are made"
show kubectl -n gitlab delete gitlabsecrets demo
wait_until 60 "the Secret to be made" kubectl -n gitlab get secret demo-rails-secret
wait_until 60 "the GitLabSecrets to be ready" ready_is True
show kubectl -n gitlab wait --for=condition=Ready gitlabcore/demo --timeout=60s

title "An Orbit with options that are refused: one answer"
refused OptionRefused kubectl apply -f test/demo/refused-orbit.yaml

title "A Siphon and an Orbit beside the instance: the chain of waits resolves by itself"
show kubectl apply -f test/demo/addons.yaml
show kubectl -n gitlab get siphons,orbits
show kubectl -n gitlab wait --for=condition=Ready siphon/pipe orbit/graph --timeout=120s
show kubectl -n gitlab get gitlabcores,siphons,orbits
show kubectl -n gitlab get orbit graph -o 'jsonpath={.status.grpcEndpoint}{"\n"}'

title "Deletion"
show kubectl -n gitlab delete orbit,siphon,gitlabcore --all --timeout=90s
wait_until 90 "the workloads to go" none deployments,statefulsets
show kubectl -n gitlab get deployments,statefulsets
echo "and the Secrets that were made stay:"
show kubectl -n gitlab get secret demo-rails-secret

title "A Harbor registry: a project, its people, a robot account, a retention policy and a cache of Docker Hub"
reset_harbor
kubectl -n registry create secret generic alice --from-literal=password=Alices-own-1 --dry-run=client -o yaml | kubectl apply -f - >/dev/null
show kubectl -n registry apply -f test/demo/harbor.yaml
show kubectl -n registry wait --for=condition=Ready harbor --all --timeout=60s
show kubectl -n registry get harbor
show kubectl -n registry get secrets puller-secret apps-pull

title "A project that is made public in Harbor is private again"
is_private() { [[ $(harbor GET /projects/apps) == *'"public":"false"'* ]]; }
show harbor PUT /projects/apps '{"metadata":{"public":"true"}}'
wait_until 30 "the project to be private" is_private
show harbor GET /projects/apps

title "A schedule and a permission that Harbor would refuse: refused at once"
refused CronInvalid kubectl -n registry apply -f test/demo/refused-harbor.yaml

title "A retention rule that would delete every image is refused"
refused RuleMisread kubectl -n registry apply -f test/demo/refused-retention.yaml

title "Deleted with their resources"
show kubectl -n registry delete harbor --all --timeout=60s
show harbor GET /projects
