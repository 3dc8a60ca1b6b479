# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Drains nodes of the cluster before their upgrade or reboot. Runs on one master. run.json contains the names of the
# nodes (`nodes`) and the time limit per node (`drainSeconds`).

use operations/parts/cordon.sh

drain_nodes_steps() {
  step drain 21600 nodes_are_drained  drain_nodes
}

nodes() { decision nodes | tr ' ' '\n'; }

nodes_are_drained() {
  local node
  while read -r node; do is_drained "$node"; done < <(nodes)
}

drain_nodes() {
  local node
  while read -r node; do
    if ! in_new_shell drain "$node" </dev/null; then
      # No work starts on these nodes now, so make those that were already drained schedulable again.
      uncordon_nodes >/dev/null
      return 1
    fi
  done < <(nodes)
}

uncordon_nodes() {
  local node
  while read -r node; do uncordon "$node" </dev/null; done < <(nodes)
}
