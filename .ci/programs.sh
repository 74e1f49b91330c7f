# shellcheck shell=bash
# Sourced by .ci/run: installs the programs that tests compare with or run against, and tells the tests where they are.
# Without one of them its tests skip, and the test command says so.

programs=$PWD/.cache/programs
mkdir -p "$programs"
# Tests that run as root start servers as nobody, who may not be able to enter the checkout. .ci/run removes this folder.
servers=$(mktemp -d /tmp/portcullis-servers.XXXXXX)
chmod 755 "$servers"

# from_debian installs the packages whose commands are missing.
from_debian() {
  local pair library missing=() as_root=(env)
  for pair in openssl:openssl ssh-keygen:openssh-client gcc:build-essential chromium:chromium ruby:ruby curl:curl s3cmd:s3cmd; do
    command -v "${pair%:*}" >/dev/null || missing+=("${pair#*:}")
  done
  for library in ruby-activesupport ruby-net-ldap ruby-fugit; do
    dpkg -s "$library" >/dev/null 2>&1 || missing+=("$library")
  done
  ((EUID == 0)) || as_root=(sudo env)
  if ((${#missing[@]})); then
    "${as_root[@]}" apt-get update -qq
    "${as_root[@]}" DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
  fi
  # With current package lists this needs no rights.
  if ! command -v promtool >/dev/null && ! unpack_prometheus 2>/dev/null; then
    "${as_root[@]}" apt-get update -qq
    unpack_prometheus
  fi
}

# unpack_prometheus only unpacks the package, because installing it starts a server.
unpack_prometheus() (
  cd "$programs" || exit
  # Later releases of Debian and Ubuntu have promtool in a package of its own.
  apt-get download -qq promtool 2>/dev/null || apt-get download -qq prometheus || exit
  dpkg -x prom*.deb debian && rm prom*.deb
)

# required NAME ends a run on GitHub, where a skipped test would let a release through.
required() {
  [[ -z ${GITHUB_ACTIONS:-} ]] || { echo "$1 could not be installed, so its tests would skip" >&2 && exit 1; }
}

# from_conda_forge FOLDER PACKAGE ... installs packages into a folder. It fails without micromamba.
from_conda_forge() {
  command -v micromamba >/dev/null && micromamba create -y -q -p "$1" -c conda-forge "${@:2}"
}

export PATH=$PATH:$programs/debian/usr/bin
if command -v apt-get >/dev/null; then
  from_debian
fi
if from_conda_forge "$programs/tools" kubernetes-helm=4.2; then
  export PATH=$programs/tools/bin:$PATH
fi
# Each Kustomize gets the Helm that Argo CD ships with it; 5.7 refuses Helm 4.
if from_conda_forge "$programs/kustomize-5.7" kustomize=5.7 kubernetes-helm=3; then
  export KUSTOMIZE_57=$programs/kustomize-5.7/bin
fi
if from_conda_forge "$programs/kustomize-5.8" kustomize=5.8 kubernetes-helm=4.2; then
  export KUSTOMIZE_58=$programs/kustomize-5.8/bin
fi
if from_conda_forge "$programs/site" mkdocs-material=9.7 mkdocs=1.6; then
  export MKDOCS=$programs/site/bin/mkdocs
fi
if from_conda_forge "$servers/redis" redis-server; then
  export PATH=$PATH:$servers/redis/bin
else
  required Redis
fi
for major in 16 17; do
  if from_conda_forge "$servers/postgresql-$major" "postgresql=$major"; then
    export "POSTGRESQL_$major=$servers/postgresql-$major/bin"
  else
    required "PostgreSQL $major"
  fi
done
# Only slow specs run Traefik. They compare its statuses with recordings of this version.
if [[ ${1:-} == all ]]; then
  if from_conda_forge "$programs/traefik" traefik=3.7.1; then
    export TRAEFIK=$programs/traefik/bin/traefik
  else
    required Traefik
  fi
fi
