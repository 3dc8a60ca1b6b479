# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Marks the nodes of the cluster that have to reboot, so that an interrupted `hakube reboot` can continue. Runs on
# one master. run.json contains the names of the nodes (`nodes`) and identifies this reboot (`request`).

use operations/parts/cordon.sh

plan_reboot_steps() {
  step mark 3600 nodes_are_marked  mark_nodes
}

# The mark is BOOT.REQUEST, with the ID of the boot that has to end. It is removed after the reboot.
nodes_are_marked() {
  local node mark
  for node in $(decision nodes); do
    mark=$(node_field "$node" ".metadata.labels.${reboot_mark//./\\.}")
    [ "${mark#*.}" = "$(decision request)" ] || die "$node is not marked"
  done
}

mark_nodes() {
  if in_new_shell replace_marks; then return 0; fi
  # With only some of the marks, the next `hakube reboot` would leave out the other nodes.
  remove_marks
  return 1
}

# Also removes the marks of earlier reboots from other nodes: those reboots cannot continue without the new marks.
remove_marks() { kubectl_admin label nodes --selector="$reboot_mark" "$reboot_mark-"; }

replace_marks() {
  local node boot
  remove_marks
  for node in $(decision nodes); do
    boot=$(node_field "$node" .status.nodeInfo.bootID)
    # A compromised worker could report something else. It must not stop the others.
    if [[ ! $boot =~ ^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$ ]]; then boot=0; fi
    kubectl_admin label node "$node" "$reboot_mark=$boot.$(decision request)"
  done
}
