# shellcheck shell=bash
# The programs that the chart's hooks call. Each Secret becomes a folder, and each of its keys a file.

kubectl() {
  local words=() arg source file
  for arg; do [[ $arg == -* ]] || words+=("$arg"); done
  case "${words[0]}" in
    get) return 1 ;;
    apply)
      file=$(sed -n 's/^  name: //p' "${words[1]}")
      mkdir -p "/created-secrets/$file"
      echo "generated: true" >"/created-secrets/$file/secrets.yml"
      ;;
    create)
      local secret="/created-secrets/${words[3]}"
      mkdir -p "$secret"
      for arg in "$@" "${words[@]:4}"; do
        source=${arg#*=}
        case "$arg" in
          --from-literal=*=\[*) echo '["generated"]' >"$secret/${source%%=*}" ;;
          --from-literal=* | --from-file=*=*) echo generated >"$secret/${source%%=*}" ;;
          --from-file=*) echo generated >"$secret/${source##*/}" ;;
          --cert=*) echo generated >"$secret/tls.crt" ;;
          --key=*) echo generated >"$secret/tls.key" ;;
          *) [[ ! -d $arg ]] || for file in "$arg"/*; do echo generated >"$secret/${file##*/}"; done ;;
        esac
      done
      ;;
  esac
}

openssl() { echo generated; }

ssh-keygen() { echo generated >/etc/ssh/ssh_host_ed25519_key; }
