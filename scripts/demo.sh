#!/usr/bin/env bash
# A tour of the operator in seven scenes. It shows each command with its real output, and fails if a command ends otherwise than
# it should. test/demo/scenes.sh has the scenes that are only tests.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=demo_lib.sh
source "$(dirname "$0")/demo_lib.sh"

usage() {
  cat <<'TEXT'
usage: bash scripts/demo.sh [ARGUMENT]

  (none)   start a local cluster and the operator, and show the tour
  up       only start the cluster and the operator
  harbor   start a simulated Harbor, and print its address
  down     stop them all
  offline  show the command portcullis, which needs no cluster
TEXT
}

say_what_is_simulated() {
  cat <<'TEXT'
The API server, its controllers and Portcullis are real. The rest is simulated:
  - Pods become Ready without running a container, so no GitLab runs.
  - The GitLab charts are small stand-ins. The published chart 10.3.0 gives the same refusals.
  - Harbor is a simulator of Harbor's API.
TEXT
}

# test/manual repeats each refusal of this file on the published chart. It finds them by the word "refused".
helm_values() {
  title "1. A valid Helm value that would cost data is refused, without a cluster"
  echo "With Helm, a new name for the Rails Secret gives GitLab new encryption keys."
  cp examples/helm/values.yaml "$state/running.yaml"
  cp "${charts:?}/gitlab-10.3.0.tgz" "$state"
  sed s/gitlab-rails-secret/gitlab-keys/ examples/helm/values.yaml >"$state/values.yaml"
  (
    cd "$state"
    refused DataDetached portcullis helm validate gitlab gitlab-10.3.0.tgz -f values.yaml --base-values running.yaml --base-version 10.3.0
  )
}

wrong_values() {
  title "2. The webhook refuses wrong values, and nothing is stored"
  echo "It checks the values against the chart's schema:"
  refused SchemaViolation kubectl apply -f scripts/demo/wrong-value.yaml
  echo
  echo "It also renders the chart and checks each object. Helm would stop at this Deployment in the middle of the install:"
  refused ObjectInvalid kubectl apply -f scripts/demo/wrong-unit.yaml
}

install() {
  title "3. A valid GitLab becomes Ready, with Secrets that the operator generates"
  show kubectl apply -f scripts/demo/gitlab.yaml
  show kubectl -n gitlab wait --for=condition=Ready gitlabcore/gitlab --timeout=5m
  show kubectl -n gitlab get gitlabcore,gitlabsecrets
}

rails_secret() {
  title "4. The webhook refuses the renamed Secret too"
  refused DataDetached kubectl -n gitlab patch gitlabcore gitlab --type merge -p 'spec: {chart: {values: {global: {railsSecrets: {secret: gitlab-keys}}}}}'
}

upgrade() {
  title "5. A downgrade is refused, and an upgrade runs step by step"
  refused VersionDowngrade kubectl -n gitlab patch gitlabcore gitlab --type merge -p 'spec: {version: {version: 10.2.1}}'
  echo
  show kubectl -n gitlab patch gitlabcore gitlab --type merge -p 'spec: {version: {version: 10.6.0}}'
  watch_upgrade gitlab 10.6.0 || fail "the upgrade did not reach chart 10.6.0"
}

drift() {
  title "6. A deleted object comes back"
  kubectl -n gitlab wait --for=condition=Ready gitlabcore/gitlab --timeout=5m >/dev/null
  show kubectl -n gitlab delete deployment gitlab-webservice-default
  wait_until 60 "the Deployment to come back" kubectl -n gitlab get deployment gitlab-webservice-default
  show kubectl -n gitlab get deployment gitlab-webservice-default
}

registry() {
  title "7. Harbor gets a project and a robot account, and a retention rule that would delete every image is refused"
  reset_harbor
  show kubectl -n registry apply -f scripts/demo/harbor.yaml
  kubectl -n registry wait --for=condition=Ready harbor --all --timeout=2m >/dev/null
  show kubectl -n registry get project,robot
  echo
  refused RuleMisread kubectl -n registry apply -f scripts/demo/wrong-retention.yaml
  # The simulator stops with this script, so its resources must go first.
  kubectl -n registry delete harbor --all --timeout=2m >/dev/null
}

tour() {
  clean_up_on_exit
  say_what_is_simulated
  echo
  build_command
  helm_values
  title "The other scenes need a cluster"
  start_cluster
  start_operator
  reset_gitlab
  wrong_values
  install
  rails_secret
  upgrade
  drift
  registry
  title "What to try next. The cluster and the operator still run"
  cat <<'TEXT'
Use this cluster:           eval "$(go run -C test/cluster . env)"; bin/portcullis status gitlab -n gitlab
Check your own values:      bin/portcullis helm validate RELEASE CHART -f values.yaml
Check a Flux repository:    bash scripts/demo.sh offline
Follow a tutorial:          docs/start/gitlab.md, docs/start/harbor.md
Stop the cluster:           bash scripts/demo.sh down
TEXT
}

offline() {
  build_command
  helm_values

  title "2. A GitLabCore is checked without a cluster. Its chart is a stand-in; the published chart 10.3.0 refuses the same"
  refused SchemaViolation portcullis validate scripts/demo/wrong-value.yaml

  title "3. So is any Helm release of Flux or Argo CD, here in a repository with two clusters"
  rm -rf "$state/fleet"
  cp -r scripts/demo/fleet "$state/fleet"
  git init --quiet "$state/fleet"
  (
    cd "$state/fleet"
    refused SchemaViolation portcullis validate apps clusters
  )

  title "4. A valid line that would delete a volume is caught before the merge"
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
    refused DataLoss portcullis validate --base main .
    show portcullis diff --base main
  )
}

case ${1:-} in
"") tour ;;
offline) offline ;;
up)
  if ! is_manager "$(cat "$state/manager.pid" 2>/dev/null || echo 0)"; then
    clean_up_on_exit
    start_cluster
    start_operator
  fi
  echo "The cluster and the operator run. Nodes are simulated, and the charts are stand-ins. To stop: bash scripts/demo.sh down"
  ;;
harbor)
  stop_harbor "$state/harbor.pid"
  start_harbor "$(free_port 18085)" "$state/harbor.log"
  echo "$harbor_pid" >"$state/harbor.pid"
  echo "http://127.0.0.1:$harbor_port"
  ;;
down)
  stop_manager "$state/manager.pid"
  stop_harbor "$state/harbor.pid"
  cluster down
  ;;
help | -h | --help) usage ;;
*)
  usage >&2
  exit 2
  ;;
esac
