# shellcheck shell=bash
# Sourced by the scripts beside it, which say in cluster_name which cluster is theirs: the cluster, the charts and the
# manager they share.

# The folder by its own name, without symbolic links: it is compared with what the system says of processes and files.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
cd "$root" || exit
# One setting for all builds, so that each package is compiled once.
export CGO_ENABLED=0

# cluster VERB ... calls the cluster program for the cluster of this script.
cluster() { go run -C test/cluster . "$@" --name "${cluster_name:?}"; }

# use_cluster points kubectl, and every program started after it, at the cluster of this script. The assignment stands
# by itself: within eval "$(...)" a failure would go unnoticed, and what follows would go to the cluster the person
# happened to work with.
use_cluster() {
  local settings
  settings=$(cluster env) || return
  eval "$settings"
  own_kubeconfig || return
  cluster_config=$KUBECONFIG
  export AUDIT_LOG=${KUBECONFIG%/*}/logs/audit.log
}

# own_kubeconfig succeeds when KUBECONFIG is the file that test/cluster wrote for the cluster of this script.
own_kubeconfig() {
  local want=$root/.cache/cluster/run/${cluster_name:?} found=${KUBECONFIG:-}
  if [[ -f $found && $(basename "$found") == kubeconfig && $(cd "$(dirname "$found")" && pwd -P) == "$(cd "$want" && pwd -P)" ]]; then
    return
  fi
  echo "refused: KUBECONFIG must be $want/kubeconfig, the cluster of this script, and is ${found:-not set}. Nothing was changed." >&2
  return 1
}

# kubectl talks to the cluster of use_cluster and to no other, whatever the environment says by then.
kubectl() {
  command kubectl --kubeconfig "${cluster_config:?refused: kubectl is used before use_cluster, it would reach another cluster}" "$@"
}

# free_port prints a port of 127.0.0.1 nobody listens on.
free_port() {
  local port
  for port in $(seq "${1:-19443}" "$((${1:-19443} + 400))"); do
    if ! (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then
      echo "$port"
      return
    fi
  done
  echo "no free port between ${1:-19443} and $((${1:-19443} + 400))" >&2
  return 1
}

# wait_until SECONDS WHAT COMMAND ... runs the command until it succeeds.
wait_until() {
  local deadline=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    if ((SECONDS > deadline)); then
      echo "gave up waiting for $what" >&2
      return 1
    fi
    sleep 0.5
  done
}

# build_programs PACKAGE ... builds programs into bin, as the README's go install compiles them, so that either reuses the other's work.
# Neither GOGC nor the linker's flags are part of the keys of compiled packages, and both save time.
build_programs() {
  mkdir -p bin
  quiet_build -tags bridge -ldflags=-w -o bin/ "$@"
}

# quiet_build ARGUMENT ... is go build without its line for each of the modules that a new machine downloads.
quiet_build() {
  GOGC=${GOGC:-400} go build "$@" 2>&1 | { grep -v '^go: downloading ' >&2 || true; }
  return "${PIPESTATUS[0]}"
}

# build_command [FOLDER] builds the command and writes the stand-in charts, into .cache unless a folder is named.
build_command() {
  echo "compiling the command, which takes about 6 minutes on two cores the first time ..." >&2
  build_programs ./cmd/portcullis ./test/charts/generate
  write_charts "$@"
}

# build_manager [FOLDER] builds the manager and writes the images the tests use.
build_manager() {
  echo "compiling the manager ..." >&2
  build_programs ./cmd/manager
  write_layouts "$@"
}

write_charts() {
  charts=${1:-$root/.cache}/charts
  rm -rf "$charts"
  local chart
  for chart in gitlab siphon orbit; do
    bin/generate -chart "$chart" -o "$charts" >&2
  done
}

write_layouts() {
  layouts=${1:-$root/.cache}/layouts
  rm -rf "$layouts"
  bin/generate -tables -o "$layouts" >&2
}

# install_definitions installs the definitions, the Gateway API's included.
install_definitions() {
  kubectl apply --server-side -f config/crd/bases -f config/crd/harbor -f config/crd/policy >/dev/null
  bin/generate -definitions | kubectl apply --server-side -f - >/dev/null
  kubectl wait --for=condition=Established crd --all --timeout=60s >/dev/null
}

# install_webhooks PORT registers the webhooks of a manager that listens on that port of this machine.
install_webhooks() {
  go run ./webhooks/generate -url "https://localhost:$1" | kubectl apply --server-side -f - >/dev/null
  kubectl create namespace portcullis-system --dry-run=client -o yaml | kubectl apply -f - >/dev/null
}

# install_release_webhooks PORT adds the optional entries for HelmReleases and Applications to those of install_webhooks.
install_release_webhooks() {
  go run ./webhooks/generate -url "https://localhost:$1" -releases | kubectl apply --server-side --field-manager portcullis-releases -f - >/dev/null
}

# install_roles FILE [ROLE ...] gives a user the roles that the operator's chart gives the manager, and any further ones, and
# writes that user's kubeconfig. The roles get other names, so that a test can install the chart beside them.
install_roles() {
  local role file user=local-manager
  kubectl create namespace portcullis-system --dry-run=client -o yaml | kubectl apply -f - >/dev/null
  for role in manager gitlab harbor webhooks webhooks-gitlab "${@:2}"; do
    file=charts/portcullis/files/$role-role.yaml
    sed 's/^  name: portcullis-/  name: local-/' "$file"
    echo ---
    kubectl create clusterrolebinding "local-$role" --clusterrole "local-$role" --user "$user" --dry-run=client -o yaml
    if grep -qx 'kind: Role' "$file"; then
      echo ---
      kubectl -n portcullis-system create rolebinding "local-$role" --role "local-$role" --user "$user" --dry-run=client -o yaml
    fi
  done | kubectl apply --server-side -f - >/dev/null
  export MANAGER_KUBECONFIG=$1
  (umask 077 && kubectl config view --minify --flatten | awk -v user="$user" '{ print } /^  user:$/ { print "    as: " user }' >"$1")
  [[ $(command kubectl --kubeconfig "$1" auth whoami -o 'jsonpath={.status.userInfo.username}') == "$user" ]]
}

# start_manager PORT HEALTH_PORT LOG PIDFILE [FLAG ...] starts the manager in the background and returns when it is ready. Its
# process id is in manager_pid, and in the file from the first moment on. One that does not get ready is ended.
start_manager() {
  KUBECONFIG=${MANAGER_KUBECONFIG:?install_roles comes first} ENABLE_BRIDGE=true ENABLE_DYNAMIC_CHART_PULL=false HELM_CHARTS=$charts SIPHON_TABLES_LAYOUTS=$layouts "$root/bin/manager" \
    --webhook-host 127.0.0.1 --webhook-port "$1" --webhook-dns-names localhost --trusted-registries 127.0.0.1 \
    --health-probe-bind-address "127.0.0.1:$2" --metrics-bind-address 0 "${@:5}" >"$3" 2>&1 &
  manager_pid=$!
  echo "$manager_pid" >"$4"
  local deadline=$((SECONDS + 120))
  until curl_ok "http://127.0.0.1:$2/readyz" 2>/dev/null; do
    if ! kill -0 "$manager_pid" 2>/dev/null || ((SECONDS > deadline)); then
      tail -n 20 "$3" >&2
      echo "the manager did not get ready; the lines above are the end of its log, $3" >&2
      stop_manager "$4"
      return 1
    fi
    sleep 0.5
  done
}

# stop_manager PIDFILE ends the manager the file names and waits until it is gone. A process that took over the number
# of a manager that is long gone is left alone.
stop_manager() {
  [[ -f $1 ]] || return 0
  local pid deadline=$((SECONDS + 20))
  pid=$(cat "$1")
  if [[ $pid =~ ^[0-9]+$ ]] && is_manager "$pid"; then
    kill "$pid" 2>/dev/null || true
    while is_manager "$pid"; do
      if ((SECONDS > deadline)); then
        echo "the manager (process $pid) did not end within 20 s of being asked to; it is killed" >&2
        kill -KILL "$pid" 2>/dev/null || true
        break
      fi
      sleep 0.2
    done
  fi
  rm -f "$1"
}

# is_manager PID succeeds when the process runs this checkout's bin/manager, also one that was built anew meanwhile.
is_manager() { runs_program "$1" manager; }

# runs_program PID NAME succeeds when the process runs this checkout's bin/NAME.
runs_program() {
  local program
  if [[ -e /proc/self/exe ]]; then
    program=$(readlink "/proc/$1/exe" 2>/dev/null) || return 1
    [[ ${program% (deleted)} == "$root/bin/$2" ]]
  else
    program=$(ps -o command= -p "$1" 2>/dev/null) || return 1
    [[ $program == "$root/bin/$2 "* ]]
  fi
}

# curl_ok succeeds when the address of this machine answers 200 within two seconds. It needs no curl. It is a process of
# its own, so that a server that hangs up ends nothing but it.
curl_ok() (
  rest=${1#http://}
  host=${rest%%/*} path=/${rest#*/}
  port=${host##*:} host=${host%%:*}
  exec 3<>"/dev/tcp/$host/$port" || exit 1
  printf 'GET %s HTTP/1.0\r\nHost: %s\r\n\r\n' "$path" "$host" >&3 || exit 1
  read -r -t 2 status <&3 || exit 1
  [[ $status == *" 200 "* ]]
)

# serve_charts PORT FOLDER packs the chart of the demo's fleet into a chart repository and serves it in the background. Its process id is in
# charts_pid.
serve_charts() {
  mkdir -p "$2"
  tar -czf "$2/web-1.2.0.tgz" -C scripts/demo/fleet/charts web
  echo '{apiVersion: v1, entries: {web: [{name: web, version: 1.2.0, urls: [web-1.2.0.tgz]}]}}' >"$2/index.yaml"
  command kubectl --kubeconfig "${cluster_config:?}" proxy --port "$1" --www "$2" --www-prefix /charts/ --api-prefix /api/ >/dev/null &
  charts_pid=$!
  wait_until 20 "the chart repository" curl_ok "http://127.0.0.1:$1/charts/index.yaml"
}

# start_harbor PORT LOG starts a simulated Harbor in the background and returns when it answers. Its process id is in harbor_pid.
start_harbor() {
  build_programs ./test/harbor
  harbor_port=$1
  "$root/bin/harbor" -listen "127.0.0.1:$1" >"$2" 2>&1 &
  harbor_pid=$!
  wait_until 20 "the simulated Harbor" curl_ok "http://127.0.0.1:$1/api/v2.0/ping"
}

# stop_harbor PIDFILE ends the simulated Harbor that the file names.
stop_harbor() {
  local pid
  if pid=$(cat "$1" 2>/dev/null) && runs_program "$pid" harbor; then
    kill "$pid"
  fi
  rm -f "$1"
}

# harbor METHOD PATH [JSON] asks the simulated Harbor as a person with its password does, and prints the answer.
harbor() (
  body=${3:-}
  exec 3<>"/dev/tcp/127.0.0.1/${harbor_port:?}" || exit 1
  printf '%s /api/v2.0%s HTTP/1.0\r\nAuthorization: Basic %s\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s' \
    "$1" "$2" "$(printf admin:Harbor12345 | base64)" "${#body}" "$body" >&3
  read -r status <&3 || exit 1
  while read -r line <&3 && [[ $line != $'\r' ]]; do :; done
  cat <&3
  [[ $status == *" 20"* ]]
)
