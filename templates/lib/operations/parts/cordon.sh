# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Drains a node for an upgrade or a reboot, and makes it schedulable again afterwards. Pods are evicted as fast
# as their PodDisruptionBudgets allow. In between, the annotation hakube/upgrade records whether the node was
# already cordoned.

use operations/parts/pods.sh

# Marks nodes that have to reboot. No kubelet can set it, because the API servers protect labels with this prefix.
# Otherwise, a compromised worker could mark itself, and `hakube reboot` would leave out all other nodes.
# shellcheck disable=SC2034 # not every script uses it
readonly reboot_mark=node-restriction.kubernetes.io/hakube-reboot

# Fails the step if the API server does not answer.
node_field() { # NODE JSONPATH
  kubectl_admin get node "$1" --output="jsonpath={$2}" || die "the API server did not return the state of node $1"
}

is_cordoned() { # NODE
  [ -n "$(node_field "$1" .metadata.annotations.hakube/upgrade)" ] || die "$1 is not marked as drained by hakube"
  [ "$(node_field "$1" .spec.unschedulable)" = true ] || die "$1 is not cordoned"
}

is_drained() { # NODE
  local pods
  is_cordoned "$1"
  # Pods that tolerate the cordon, or name their node, can return at once. Each was evicted by this run.
  if [ -e "$bundle/drained/$1" ]; then return 0; fi
  pods=$(pods_to_evict "$1") || die "the API server did not list the pods on $1"
  [ -z "$pods" ] || die "these pods are still on $1: $(words "$pods")"
}

drain() { # NODE
  local mark unschedulable seconds end failure
  mark=$(node_field "$1" .metadata.annotations.hakube/upgrade)
  unschedulable=$(node_field "$1" .spec.unschedulable)
  if [ -z "$mark" ]; then
    if [ "$unschedulable" = true ]; then mark=was-cordoned; else mark=cordoned; fi
    kubectl_admin annotate node "$1" hakube/upgrade=$mark
  fi
  kubectl_admin cordon "$1"
  seconds=$(decision drainSeconds)
  end=$(in_seconds "$seconds")
  if empty_node "$1" "$seconds"; then
    mkdir -p "$bundle/drained"
    touch "$bundle/drained/$1"
    return 0
  fi
  failure=$(drain_failure "$1" "$seconds" "$end")
  echo "$failure" >&2
  # Users see only the last lines.
  uncordon "$1" >/dev/null
  if [ "$mark" = cordoned ]; then echo "$1 accepts pods again." >&2; fi
  return 1
}

is_uncordoned() { # NODE
  local mark
  mark=$(node_field "$1" .metadata.annotations.hakube/upgrade)
  [ -z "$mark" ] || die "$1 is still marked as drained by hakube"
}

uncordon() { # NODE [LABEL]: also removes the label
  local mark labels='{}'
  mark=$(node_field "$1" .metadata.annotations.hakube/upgrade)
  if [ "$mark" = cordoned ]; then kubectl_admin uncordon "$1"; fi
  if [ $# = 2 ]; then labels="{\"$2\":null}"; fi
  kubectl_admin patch node "$1" --patch="{\"metadata\":{\"annotations\":{\"hakube/upgrade\":null},\"labels\":$labels}}"
}
