# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Encrypts all Secrets of the cluster with its new key (`keyName` in run.json). Runs on one master.

rewrite_secrets_steps() {
  step secrets 21600 secrets_use_new_key rewrite_secrets
}

# ---------------------------------------------------------------------------------------------------------
# secrets: looks into etcd for Secrets that are encrypted with another key, or not at all. Each value starts
# with the name of its key.

readonly old_secrets=$bundle/old-secrets

secrets_use_new_key() {
  list_old_secrets
  [ ! -s "$old_secrets" ] || die "$(wc --lines <"$old_secrets") Secrets do not use the new key yet, for example $(head --lines=1 "$old_secrets")"
}

# Writes the keys of these Secrets in etcd to a file: /registry/secrets/NAMESPACE/NAME. Reads 100 at a time.
list_old_secrets() {
  local keys at
  etcd_client "$etcd_endpoint" get --prefix --keys-only /registry/secrets/ | sed '/^$/d' >"$bundle/secrets"
  mapfile -t keys <"$bundle/secrets"
  for ((at = 0; at < ${#keys[@]}; at += 100)); do
    etcd_client "$etcd_endpoint" get "${keys[at]}" "${keys[at + 100]-/registry/secrets0}" |
      grep --text --only-matching --extended-regexp '^(/registry/secrets/.*|k8s:enc:[a-z]+:v[0-9]+:[^:]+:|k8s)'
  done | awk -v new="k8s:enc:secretbox:v1:$(decision keyName):" '
    /^\// { key = $0; next }
    key != "" && $0 != new { print key }
    { key = "" }' >"$old_secrets"
}

# The API server encrypts whatever it writes with the new key. If a Secret was changed or deleted in the
# meantime, replacing it fails, but then there is nothing left to do.
rewrite_secrets() {
  local namespace names
  list_old_secrets
  while read -r namespace names; do
    echo "rewriting $(wc --words <<<"$names") Secrets in $namespace"
    # shellcheck disable=SC2086 # several names
    kubectl_admin get secrets --namespace="$namespace" --ignore-not-found --output=json $names |
      kubectl_admin replace --filename=- >/dev/null || true
  done < <(secrets_by_namespace)
}

# Prints lines with a namespace and the names of up to 100 Secrets.
secrets_by_namespace() {
  awk -F/ '
    $4 != namespace || count == 100 { if (NR > 1) print ""; namespace = $4; count = 0; printf "%s", $4 }
    { printf " %s", $5; count++ }
    END { if (NR > 0) print "" }' "$old_secrets"
}
