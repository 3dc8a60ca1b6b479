# shellcheck shell=bash
# Part of the launcher and of state.sh: reports which keys a master has, without revealing them.

# Prints KIND:SHA256 for each key that all masters share. The first one of each kind is in use, and the others are
# only accepted.
shared_key_digests() {
  local pki=/etc/kubernetes/pki kind entry sum
  if [ ! -f $pki/sa.pub ]; then return 0; fi # a worker, or an empty machine
  while read -r kind entry; do
    read -r sum _ < <(exec sha256sum < <(printf %s "$entry"))
    printf '%s:%s ' "$kind" "$sum"
  done < <(
    pem_entries kubernetes $pki/ca.crt
    pem_entries etcd $pki/etcd/ca.crt
    pem_entries front-proxy $pki/front-proxy-ca.crt
    pem_entries service-account $pki/sa.pub
    encryption_keys /etc/kubernetes/encryption/config.yaml
  )
}

# Prints a line for each certificate or public key: the kind, and its base64.
pem_entries() { # KIND FILE
  local word entry=''
  if [ ! -f "$2" ]; then return 0; fi
  while read -r word _ || [ -n "$word" ]; do
    case $word in
      -----BEGIN) entry='' ;;
      -----END) echo "$1 $entry" ;;
      *) entry+=$word ;;
    esac
  done <"$2"
}

encryption_keys() { # FILE
  if [ -f "$1" ]; then sed --quiet 's|^.* secret: "\?\([A-Za-z0-9+/=]*\).*|encryption \1|p' "$1"; fi
}
