# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Allows nodes that were removed from the cluster to join it again. Runs on one master. run.json contains the names
# of the nodes (`nodes`).

use operations/parts/removed_nodes.sh

allow_return_steps() {
  wait_step api-server 300 wait_for_api_server
  step nodes           300 nodes_are_allowed  allow_nodes
}

nodes() { decision nodes | tr ' ' '\n'; }

nodes_are_allowed() {
  local removed
  removed=$(etcd_client "$etcd_endpoint" get --prefix --keys-only /hakube/removed/) ||
    die 'etcd did not answer which nodes were removed'
  if nodes | sed 's|^|/hakube/removed/|' | grep --line-regexp --fixed-strings --file=- <(echo "$removed"); then
    die 'these nodes may not join'
  fi
}

allow_nodes() {
  local node
  while read -r node; do allow_node "$node" </dev/null; done < <(nodes)
}
