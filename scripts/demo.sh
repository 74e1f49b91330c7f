#!/usr/bin/env bash
# The main job, end to end: a cluster from nothing, the operator, refused applies, an accepted one becoming Ready with its
# Secrets made first, drift put right, a component pruned, a lost Secret reported, a Siphon and an Orbit beside it, and the
# end. Every command is shown with what it really prints. The demo fails where a command does not end as it must.
# "demo.sh offline" runs only the stages that need no cluster, "demo.sh up" only starts the cluster and the operator,
# "demo.sh harbor" starts a simulated Harbor and prints its address, and "demo.sh down" stops them all.
set -euo pipefail
# shellcheck disable=SC2034 # read by lib.sh
cluster_name=${TEST_CLUSTER_NAME:-portcullis}
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
# The tests run the demo on a cluster of their own, and leave the manager of a person's demo alone.
state=.cache/demo${TEST_CLUSTER_NAME:+-$TEST_CLUSTER_NAME}
mkdir -p "$state"

if [[ ${1:-} == down ]]; then
  stop_manager "$state/manager.pid"
  stop_harbor "$state/harbor.pid"
  cluster down
  exit
fi

if [[ ${1:-} == harbor ]]; then
  stop_harbor "$state/harbor.pid"
  start_harbor "$(free_port 18085)" "$state/harbor.log"
  echo "$harbor_pid" >"$state/harbor.pid"
  echo "http://127.0.0.1:$harbor_port"
  exit
fi

title() { printf '\n\033[1m── %s\033[0m\n' "$*"; }
# command_line WORD ... prints a command as it can be typed.
command_line() {
  local word line=""
  for word in "$@"; do
    [[ $word =~ ^[a-zA-Z0-9_./:=,+-]+$ ]] || word="'$word'"
    line+=" $word"
  done
  printf '\033[36m$%s\033[0m\n' "$line"
}
fail() {
  printf '\n\033[31mThe demo failed: %s\033[0m\n' "$*" >&2
  exit 1
}

# show COMMAND ... prints a command and runs it. It must succeed.
show() {
  command_line "$@"
  "$@" 2>&1 || fail "the command above must succeed, and ended with exit code $?: $*"
}

# refused WORD COMMAND ... prints a command and runs it. It must end in a refusal that holds the word: a command that
# fails because nobody answers was not refused.
refused() {
  local word=$1 output
  shift
  command_line "$@"
  if output=$("$@" 2>&1); then
    printf '%s\n' "$output"
    fail "the command above must be refused, and was accepted: $*"
  fi
  printf '%s\n' "$output"
  [[ $output == *"$word"* ]] || fail "the command above must be refused with $word, and failed for another reason: $*"
}

# none KIND [NAME] succeeds when the cluster answers that there is no such object.
none() {
  local left
  left=$(kubectl -n gitlab get "$@" --ignore-not-found -o name) && [[ -z $left ]]
}

# watch_upgrade NAME VERSION prints a GitLabCore with every change of its line until it runs the version.
watch_upgrade() {
  printf '\033[36m$ kubectl -n gitlab get gitlabcore %s --watch | uniq\033[0m\n' "$1"
  command kubectl --kubeconfig "${cluster_config:?}" -n gitlab get gitlabcore "$1" --watch > >(uniq) &
  local watching=$! ended=0
  kubectl -n gitlab wait "gitlabcore/$1" --for=jsonpath='{.status.version}'="$2" --timeout=240s >/dev/null || ended=1
  kill "$watching" 2>/dev/null
  wait "$watching" 2>/dev/null || true
  return "$ended"
}

# ended leaves nothing running that works on a demo that broke off. The cluster stays, to be looked at.
ended() {
  local status=$?
  [[ -z ${harbor_pid:-} ]] || kill "$harbor_pid" 2>/dev/null || true
  [[ -z ${charts_pid:-} ]] || kill "$charts_pid" 2>/dev/null || true
  if ((status != 0)); then
    stop_manager "$state/manager.pid"
    printf '\nThe demo broke off and its manager does not run; its log is %s. The cluster is left as it is.\n' "$state/manager.log" >&2
    echo "End it: bash scripts/demo.sh down" >&2
  fi
  exit "$status"
}
[[ ${1:-} == offline ]] || trap ended EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

start_operator() {
  title "A cluster from nothing (the first time downloads Kubernetes or builds it; read the README meanwhile)"
  cluster up
  use_cluster
  stop_manager "$state/manager.pid"
  build_manager
  webhook_port=$(free_port 19443)
  health_port=$(free_port 19843)

  title "The operator: CRDs, webhooks, manager"
  install_definitions
  install_webhooks "$webhook_port"
  charts_port=$(free_port 18285)
  start_manager "$webhook_port" "$health_port" "$state/manager.log" "$state/manager.pid" --release-webhook --release-chart-hosts "127.0.0.1:$charts_port"
}

if [[ ${1:-} == up ]]; then
  if ! is_manager "$(cat "$state/manager.pid" 2>/dev/null || echo 0)"; then
    build_command
    start_operator
  fi
  echo "The cluster and the operator run. To stop them: bash scripts/demo.sh down"
  exit
fi

title "Check a file without a cluster: each finding at its line"
build_command
PATH="$PWD/bin:$PATH"
show cat scripts/demo/refused.yaml
refused '[SchemaViolation]' bin/portcullis validate --charts "${charts:?}" scripts/demo/refused.yaml

title "The same for any Helm release of Flux or Argo CD: a repository with two clusters"
rm -rf "$state/fleet"
cp -r scripts/demo/fleet "$state/fleet"
git init --quiet "$state/fleet"
(
  cd "$state/fleet"
  refused '[SchemaViolation]' portcullis validate apps clusters
)

title "One valid line that would delete a volume, caught before the merge"
rm -rf "$state/shop"
cp -r examples/shop "$state/shop"
(
  cd "$state/shop"
  git init --quiet --initial-branch main
  git add .
  git -c user.name=demo -c user.email=demo@example.com -c commit.gpgsign=false commit --quiet --message "Deploy the shop"
  echo '    existingClaim: shop-data' >>apps/shop.yaml
  show git --no-pager diff --unified=2
  show portcullis validate .
  refused '[DataLoss]' portcullis validate --base main .
  show portcullis diff --base main
)

[[ ${1:-} != offline ]] || exit 0

start_operator
prepare_namespace gitlab
kubectl -n gitlab delete orbits,siphons,gitlabcores --all --timeout=120s >/dev/null
# Version records outlive their instances, and would refuse the older charts of a second run.
kubectl -n gitlab delete secrets,configmaps,statefulsets,deployments,jobs --all >/dev/null
kubectl delete --ignore-not-found -f scripts/demo/policy.yaml >/dev/null
echo "the manager runs (process ${manager_pid:?}, log $state/manager.log)"

title "The same findings from kubectl apply"
refused '[SchemaViolation]' kubectl apply -f scripts/demo/refused.yaml

title "And from a server-side dry run"
refused '[SchemaViolation]' kubectl apply --dry-run=server -f scripts/demo/refused.yaml

title "A HelmRelease of Flux, in a namespace that asks for it: refused by the cluster as well"
for definitions in $(bash scripts/release_definitions.sh flux); do
  kubectl apply --server-side -f "$definitions" >/dev/null
done
kubectl wait --for=condition=Established crd --all --timeout=60s >/dev/null
install_release_webhooks "$webhook_port"
serve_charts "$charts_port" "$state/repository"
show kubectl create namespace web
show kubectl label namespace web portcullis.dev/gate=enforce
sed "s|PORT|$charts_port|" scripts/demo/release.yaml >"$state/release.yaml"
show cat "$state/release.yaml"
show kubectl -n web apply -f "$state/release.yaml"
typo='{"spec":{"values":{"image":{"tagg":"2.0"}}}}'
is_refused() { ! kubectl -n web patch helmrelease web --type merge --dry-run=server -p "$typo"; }
wait_until 90 "the chart of the release to be downloaded" is_refused
refused '[SchemaViolation]' kubectl -n web patch helmrelease web --type merge -p "$typo"
kubectl delete namespace web --wait=false >/dev/null
kill "$charts_pid"

title "A valid GitLabCore: rendered, applied, ready"
show kubectl apply -f scripts/demo/gitlab.yaml
show kubectl -n gitlab get gitlabcore demo
show kubectl -n gitlab wait --for=condition=Ready gitlabcore/demo --timeout=180s
show kubectl -n gitlab get gitlabcore demo
show kubectl -n gitlab get deployments,statefulsets,jobs

title "Its Secrets were there before its first pod: the Operator made them, without a Job"
show kubectl -n gitlab get gitlabsecrets demo
show kubectl -n gitlab get secrets,pods --sort-by=.metadata.creationTimestamp -o custom-columns=KIND:.kind,NAME:.metadata.name,CREATED:.metadata.creationTimestamp

title "A ReleasePolicy on a value that only the chart sets: offline, for what runs, and for a change"
refused '[PolicyViolated]' bin/portcullis validate --charts "${charts:?}" --policies scripts/demo/policy.yaml scripts/demo/gitlab.yaml
show kubectl apply -f scripts/demo/policy.yaml
breaks_policy() { [[ $(kubectl -n gitlab get gitlabcore demo -o 'jsonpath={.status.policies.broken}') == *production* ]]; }
wait_until 60 "the policy to be reported" breaks_policy
show kubectl -n gitlab get gitlabcore demo -o 'jsonpath={.status.phase}: {.status.conditions[?(@.type=="ConfigWarning")].message}{"\n"}'
refused '[PolicyViolated]' kubectl -n gitlab patch gitlabcore demo --type merge -p '{"spec":{"chart":{"values":{"gitlab":{"webservice":{"minReplicas":0}}}}}}'
show kubectl delete -f scripts/demo/policy.yaml

title "Back to an older version: refused, since GitLab cannot go back"
refused '[VersionDowngrade]' kubectl -n gitlab patch gitlabcore demo --type merge -p '{"spec":{"version":{"version":"10.3.0"}}}'

title "Two minors later: what each chart on the way refuses and changes, and then the upgrade itself"
# An upgrade begins only when the Secrets that the spec names exist.
for secret in gitlab-postgresql gitlab-redis gitlab-object-storage; do
  kubectl -n gitlab create secret generic "$secret" --from-literal={password,s3cfg}=demo --from-literal='connection=provider: AWS' >/dev/null
done
show kubectl apply -f scripts/demo/upgrade.yaml
show kubectl -n gitlab wait --for=condition=Ready gitlabcore/older --timeout=180s
kubectl -n gitlab get gitlabcore older -o yaml >"$state/older.yaml"
show bin/portcullis upgrade plan --charts "${charts:?}" -f "$state/older.yaml" --to 10.5.0
show kubectl -n gitlab patch gitlabcore older --type merge -p '{"spec":{"version":{"version":"10.5.0"}}}'
past_first_hop() { [[ $(kubectl -n gitlab get gitlabcore older -o 'jsonpath={.status.upgrade.hop} {.status.version}') =~ ^2|10\.5\.0$ ]]; }
wait_until 240 "the second hop" past_first_hop
show portcullis status older -n gitlab
watch_upgrade older 10.5.0 || fail "the upgrade did not reach chart 10.5.0"
show kubectl -n gitlab delete gitlabcore older --timeout=90s

title "An object deleted by hand comes back"
show kubectl -n gitlab delete deployment demo-webservice-default
wait_until 60 "the Deployment to come back" kubectl -n gitlab get deployment demo-webservice-default
show kubectl -n gitlab get deployment demo-webservice-default

title "A component switched off: its objects are pruned"
show kubectl -n gitlab patch gitlabcore demo --type merge -p '{"spec":{"chart":{"values":{"gitlab":{"gitlab-shell":{"enabled":false}}}}}}'
wait_until 90 "the Deployment to be pruned" none deployment demo-gitlab-shell
show kubectl -n gitlab get deployments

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
  refused reported bin/portcullis secrets plan -f "$state/gitlabsecrets.yaml" --existing -

title "Restored from a backup, or forced: with the record gone, fresh values are made"
show kubectl -n gitlab delete gitlabsecrets demo
wait_until 60 "the Secret to be made" kubectl -n gitlab get secret demo-rails-secret
wait_until 60 "the GitLabSecrets to be ready" ready_is True
show kubectl -n gitlab wait --for=condition=Ready gitlabcore/demo --timeout=60s

title "An Orbit with options that are refused: one answer"
refused '[OptionRefused]' kubectl apply -f scripts/demo/refused-orbit.yaml

title "A Siphon and an Orbit beside the instance: the chain of waits resolves by itself"
show kubectl apply -f scripts/demo/addons.yaml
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
# What a demo that broke off left here is let go: its Harbor is gone.
for left in $(kubectl -n registry get harbor -o name 2>/dev/null); do
  kubectl -n registry delete "$left" --wait=false >/dev/null
  kubectl -n registry patch "$left" --type merge -p '{"metadata":{"finalizers":null}}' >/dev/null 2>&1 || true
done
start_harbor "$(free_port 18085)" "$state/harbor.log"
kubectl create namespace registry --dry-run=client -o yaml | kubectl apply -f - >/dev/null
kubectl -n registry create secret generic harbor-admin --from-literal=password=Harbor12345 --dry-run=client -o yaml | kubectl apply -f - >/dev/null
kubectl -n registry create secret generic alice --from-literal=password=Alices-own-1 --dry-run=client -o yaml | kubectl apply -f - >/dev/null
cat >"$state/connection.yaml" <<YAML
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: HarborConnection
metadata: {name: harbor}
spec:
  baseURL: http://127.0.0.1:$harbor_port
  credentials: {username: admin, passwordSecretRef: {name: harbor-admin, key: password}}
YAML
show cat "$state/connection.yaml"
show kubectl -n registry apply -f "$state/connection.yaml" -f scripts/demo/harbor.yaml
show kubectl -n registry wait --for=condition=Ready harbor --all --timeout=60s
show kubectl -n registry get harbor
show kubectl -n registry get secrets puller-secret apps-pull

title "A project that is made public in Harbor is private again"
is_private() { [[ $(harbor GET /projects/apps) == *'"public":"false"'* ]]; }
show harbor PUT /projects/apps '{"metadata":{"public":"true"}}'
wait_until 30 "the project to be private" is_private
show harbor GET /projects/apps

title "A schedule and a permission that Harbor would refuse: refused at once"
refused '[CronInvalid]' kubectl -n registry apply -f scripts/demo/refused-harbor.yaml

title "Deleted with their resources"
show kubectl -n registry delete harbor --all --timeout=60s
show harbor GET /projects
kill "$harbor_pid"

title "Done. The cluster and the manager still run"
cat <<TEXT
Use it:   eval "\$(go run -C test/cluster . env)"
          kubectl apply -f scripts/demo/gitlab.yaml
          kubectl -n gitlab get gitlabcore -w
Stop it:  bash scripts/demo.sh down
TEXT
