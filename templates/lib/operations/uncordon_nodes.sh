# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Makes nodes of the cluster schedulable again after their upgrade or reboot. Runs on one master. run.json contains
# the names of the nodes (`nodes`).

use operations/parts/cordon.sh

uncordon_nodes_steps() {
  step uncordon 120 nodes_are_uncordoned  uncordon_nodes
}

nodes() { decision nodes | tr ' ' '\n'; }

nodes_are_uncordoned() {
  local node
  while read -r node; do is_uncordoned "$node"; done < <(nodes)
}

uncordon_nodes() {
  local node
  while read -r node; do uncordon "$node" "$reboot_mark" </dev/null; done < <(nodes)
}
