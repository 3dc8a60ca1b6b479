# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# The kubelet notes which CPUs and which memory each container has. If these notes do not fit its policies or its
# reservations, it exits. They may only go while the node is drained, because running containers keep what they have:
# https://kubernetes.io/docs/tasks/administer-cluster/cpu-management-policies/#changing-the-cpu-manager-policy

readonly checkpoints=(/var/lib/kubelet/{cpu,memory}_manager_state)

# Pods of DaemonSets and static pods stay on a drained node.
this_node_is_drained() {
  local cordoned pods
  cordoned=$(kubectl_node get node "$node_name" --output='jsonpath={.spec.unschedulable}') && [ "$cordoned" = true ] &&
    pods=$(kubectl_node get pods --all-namespaces --field-selector="spec.nodeName=$node_name" \
      --output='jsonpath={range .items[*]}{.status.phase} {.metadata.ownerReferences[*].kind}{"\n"}{end}') &&
    ! grep --quiet --invert-match --extended-regexp '^$|^(Succeeded|Failed)| (DaemonSet|Node)$' <<<"$pods"
}

# Stops the kubelet, which would write them again.
remove_checkpoints() {
  kubelet_service stop
  rm -f "${checkpoints[@]}"
}

explain_checkpoints() { # EPOCH-SECONDS
  local messages
  messages=$(journalctl --unit=kubelet --since="@$1" --output=cat) || return 0
  if [[ $messages != *'please drain'* ]]; then return 0; fi
  echo "These settings need a node without pods. Run this, and apply again: kubectl drain $node_name --ignore-daemonsets" >&2
}
