# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# labels: a kubelet may not set every label on its own node, so one master sets them after all nodes are done

labels_are_set() { node_labels node_has_labels; }

set_labels() { node_labels label_node; }

# Nodes that have not joined yet get their labels later.
node_has_labels() { # NODE LABEL...
  local selector
  selector=$(printf '%s,' "${@:2}")
  kubectl_admin get nodes --selector="${selector%,}" --output=name | grep --line-regexp "node/$1" || ! node_exists "$1"
}

label_node() { # NODE LABEL...
  if node_exists "$1"; then kubectl_admin label node "$1" --overwrite "${@:2}"; fi
}
