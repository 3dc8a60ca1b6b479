# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Drains nodes of the cluster before their upgrade or reboot. Runs on one master. run.json contains the names of the
# nodes (`nodes`) and the time limit per node (`drainSeconds`).

use operations/parts/cordon.sh
use operations/parts/report_fact.sh

drain_nodes_steps() {
  step drain 21600 nodes_are_drained  drain_nodes
}

nodes() { decision nodes | tr ' ' '\n'; }

# A node that is reported may be back in service before the slowest one is drained.
nodes_are_drained() {
  local node
  while read -r node; do [ -e "$bundle/reported-$node" ] || is_drained "$node"; done < <(nodes)
}

# The drains run side by side. If one fails, its node accepts pods again, and the others go on.
drain_nodes() {
  local names index job jobs=() code=0
  mapfile -t names < <(nodes)
  for index in "${!names[@]}"; do
    in_new_shell drain_and_report "${names[index]}" "$index" &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job" || code=1; done
  return $code
}

# hakube starts its work on a node as soon as it gets this report.
drain_and_report() { # NODE INDEX
  drain "$1"
  is_drained "$1"
  touch "$bundle/reported-$1"
  report_fact drained "$2"
}
