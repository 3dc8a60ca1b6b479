# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Refusing etcd data that does not belong to this master

# The other members know an existing member by the address at which it joined. A machine with etcd data
# must therefore keep its address.
assert_same_address() {
  local was
  if [ ! -d /var/lib/etcd/member ] || [ ! -f /etc/etcd/etcd.env ]; then return 0; fi
  was=$(sed -n 's/^ETCD_INITIAL_ADVERTISE_PEER_URLS=//p' /etc/etcd/etcd.env)
  [ "$was" = "$peer_url" ] ||
    die "the etcd data on this machine belongs to the member at $was, but this master is at $peer_url: $(reset_hint)"
}

# Called if etcd still has no quorum after a minute. This member can never reach it if the other masters
# have removed it, or have recovered etcd without it. Its data then belongs to another etcd cluster.
assert_known_member() {
  local members
  # If the other masters have no quorum either, they cannot answer.
  if [ -z "$other_endpoints" ] || ! members=$(other_members); then return 0; fi
  grep --quiet --fixed-strings --line-regexp "$peer_url" <(cut --fields=3 <<<"$members") ||
    die "this machine has etcd data, but the other masters have no member at $peer_url: $(reset_hint)"
}

reset_hint() {
  if [ "$(decision quorumSeen)" = no ]; then
    echo "the cluster was never completed, so run hakube reset --all --confirm $cluster_name, then install it again"
  else
    echo "run hakube reset --rejoin $node_name, then hakube apply"
  fi
}
