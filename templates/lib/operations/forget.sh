# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Deletes a node that has left the cluster. Runs on one master. run.json contains the name of the node (`leaving`).
#
# This comes last, when the node's kubelet has stopped. If it still runs, the API servers refuse to register the
# node again. It also runs after a restore, whose data may have the node.

use operations/parts/removed_nodes.sh

forget_steps() {
  wait_step api-server 300 wait_for_api_server
  step refuse 120 leaving_node_is_refused  refuse_leaving_node
  step node   120 node_is_gone             delete_node
}

leaving_node_is_refused() { node_is_refused "$(decision leaving)"; }

refuse_leaving_node() { refuse_node "$(decision leaving)"; }

# ---------------------------------------------------------------------------------------------------------
# node: deletes the Node object and its pods. Kubernetes would wait a minute with the pods, and for so long
# the machine could read their Secrets.

node_is_gone() {
  if node_exists "$(decision leaving)"; then die "the node $(decision leaving) still exists"; fi
}

delete_node() { delete_node_and_pods "$(decision leaving)"; }

delete_node_and_pods() { # NODE
  kubectl_admin delete node "$1" --ignore-not-found --timeout=60s
  kubectl_admin delete pods --all-namespaces --field-selector="spec.nodeName=$1" \
    --force --grace-period=0 --wait=false --ignore-not-found
}
