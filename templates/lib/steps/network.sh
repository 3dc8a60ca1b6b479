# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# network: installs the pod network. The first master to get here does it once for the whole cluster.
# network_is_applied and apply_network_once are in network_bundled.sh or in network_hook.sh.

apply_network() {
  holding_lock "$etcd_endpoint" network apply_network_if_missing
}

# Called while holding the lock. Another master may have been faster.
apply_network_if_missing() { may_fail in_new_shell network_is_applied || apply_network_once; }
