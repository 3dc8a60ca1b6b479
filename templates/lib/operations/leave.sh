# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Drains a node that leaves the cluster. Its machine may be dead. Runs on one master. run.json contains the name of
# the node (`leaving`), the time limit (`drainSeconds`), whether to continue if pods remain (`force`), and whether
# hakube could reach the machine (`reached`).

use operations/parts/pods.sh

leave_steps() {
  hook drain $(($(decision drainSeconds) + 300)) drain_node
}

# ---------------------------------------------------------------------------------------------------------
# drain

drain_node() {
  local node seconds end
  node=$(decision leaving) seconds=$(decision drainSeconds)
  if ! node_exists "$node"; then return 0; fi
  # If the machine is dead, the cluster marks its node as not ready within a minute. Its pods could not
  # terminate, so there is nothing to drain. If the machine runs and only hakube cannot log in, the node is
  # drained.
  if [ "$(decision reached)" = no ] && needs=kube-apiserver wait_for 70 "$node to become not ready" is_not_ready "$node"; then return 0; fi
  if kubelet_is_silent "$node"; then
    echo "the kubelet of $node does not reach the cluster, so it cannot be drained; its pods stop when the machine is cleaned"
    return 0
  fi
  note_change
  if [ "$(decision force)" != yes ]; then
    end=$(in_seconds "$seconds")
    empty_node "$node" "$seconds" || fail_drain "$node" "$seconds" "$end"
  # --force also evicts pods without a controller, which are then lost.
  elif ! evict_pods "$node" "$seconds" --force; then
    echo "deleting the pods that could not be evicted within $seconds s, because of --force: $(remaining_pods "$node")"
    evict_pods "$node" 60 --force --disable-eviction || remaining_pods "$node"
  fi
}

fail_drain() { # NODE SECONDS END
  die "$(drain_failure "$@")
The node stays cordoned. Make it schedulable again with \"kubectl uncordon $1\", or delete these pods with \"hakube reset --force $1\"."
}

is_not_ready() { # NODE
  local ready
  ready=$(ready_status "$1") || return 1
  [ "$ready" != True ]
}

# A kubelet renews its lease every ten seconds. If that is overdue, it either comes back, or the cluster gives up on it
# within a minute. That happens after a change of the machine's address, for example.
kubelet_is_silent() { # NODE
  local renewed
  renewed=$(lease_time "$1") && [ -n "$renewed" ] || return 1
  if [ $((EPOCHSECONDS - $(date --date="$renewed" +%s))) -le 10 ]; then return 1; fi
  needs=kube-apiserver wait_for 70 "a sign of life from the kubelet of $1" is_alive_or_given_up "$1" "$renewed" &&
    [ "$(ready_status "$1")" = Unknown ]
}

is_alive_or_given_up() { [ "$(lease_time "$1")" != "$2" ] || [ "$(ready_status "$1")" = Unknown ]; } # NODE TIME

lease_time() { kubectl_admin --namespace=kube-node-lease get lease "$1" --output='jsonpath={.spec.renewTime}'; } # NODE

ready_status() { kubectl_admin get node "$1" --output='jsonpath={.status.conditions[?(@.type=="Ready")].status}'; } # NODE
