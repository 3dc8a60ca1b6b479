# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# join-tokens: kubeadm allows every holder of a join token to become any node. hakube's nodes join with a
# certificate for their own name, so nothing needs these permissions. kubeadm creates them with the cluster,
# and again with every upgrade.

readonly token_permissions=(
  clusterrolebinding/kubeadm:node-autoapprove-bootstrap
  clusterrolebinding/kubeadm:kubelet-bootstrap
  clusterrolebinding/kubeadm:get-nodes
  clusterrole/kubeadm:get-nodes
)

join_tokens_are_disabled() {
  local found
  found=$(kubectl_admin get "${token_permissions[@]}" --ignore-not-found --output=name) ||
    die 'the API server did not answer whether join tokens have permissions'
  [ -z "$found" ] || die "join tokens still have permissions: $(paste --serial --delimiters=' ' <<<"$found")"
}

disable_join_tokens() { kubectl_admin delete "${token_permissions[@]}" --ignore-not-found; }
