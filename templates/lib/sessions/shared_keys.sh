# shellcheck shell=bash
# Part of the launcher and of state.sh: reports which keys a master has, without revealing them.

# Prints KIND:SHA256 for each key that all masters share. The first one of each kind is in use, and the others are
# only accepted.
shared_key_digests() {
  local pki=/etc/kubernetes/pki
  if [ ! -f $pki/sa.pub ]; then return 0; fi # a worker, or an empty machine
  pem_entries $pki/ca.crt | digests kubernetes
  pem_entries $pki/etcd/ca.crt | digests etcd
  pem_entries $pki/front-proxy-ca.crt | digests front-proxy
  pem_entries $pki/sa.pub | digests service-account
  encryption_keys /etc/kubernetes/encryption/config.yaml | digests encryption
}

# Prints the base64 of each certificate or public key on one line.
pem_entries() { # FILE
  if [ -f "$1" ]; then awk '/^-----END / { print entry } { entry = entry $1 } /^-----BEGIN / { entry = "" }' "$1"; fi
}

encryption_keys() { # FILE
  if [ -f "$1" ]; then sed --quiet 's|^.* secret: "\?\([A-Za-z0-9+/=]*\).*|\1|p' "$1"; fi
}

digests() { # KIND
  local entry sum
  while read -r entry; do
    sum=$(printf %s "$entry" | sha256sum)
    printf '%s:%s ' "$1" "${sum%% *}"
  done
}
