# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Watching this node after a program has got new settings. "It has started" does not mean "it works".

readonly state_before=$bundle/state-before

note_node_state() { node_state >"$state_before"; }

# watch_node PROGRAM SECONDS: succeeds if the program has run for that long, and the node is as well as it was at
# note_node_state. Otherwise it prints why not.
watch_node() {
  local end probed troubles
  end=$(in_seconds $(($2 + 45)))
  probed=$((end + $(slowest_probes "$1")))
  echo "waiting for $1 to work for $2 seconds" >&2
  # Look at the node after the time is up, and not before.
  until troubles=$(is_too_young "$@"; node_state | new_troubles "$1") && [ -z "$troubles" ]; do
    # Do not wait while pods are lost.
    if [[ $troubles =~ Pressure|'was stopped' ]] || has_passed "$probed" ||
      { has_passed "$end" && grep --quiet --invert-match '^the pod .* is not ready$' <<<"$troubles"; }; then
      echo "$troubles" >&2
      return 1
    fi
    sleep 2
  done
  echo "finished waiting for $1 to work for $2 seconds" >&2
}

runs_pods() {
  [ -e /etc/kubernetes/kubelet.conf ] && systemctl is-active --quiet containerd && systemctl is-active --quiet kubelet
}

# Watches the node after a change that need not restart any program. The kubelet reports on it every 10 seconds.
watch_machine() {
  echo 'watching whether this node keeps working' >&2
  sleep 15
  watch_node containerd 15 && watch_node kubelet 12
}

# Before Kubernetes 1.35, a new kubelet takes pods for not ready until it has probed them, which it does after a random
# part of their period. The watch waits for them, because the next node may have their other replicas. Pods whose probes
# can take longer than this need not be ready.
readonly max_readiness_seconds=300

# For awk: how long the probes of the pod in this line can take. Each field has a number for each container.
# shellcheck disable=SC2016 # fields of awk
readonly probe_functions='
  function largest(list, numbers, i, found) { split(list, numbers, " "); for (i in numbers) if (numbers[i] > found + 0) found = numbers[i]; return found }
  function probe_seconds() { return program == "kubelet" ? largest($6) + largest($7) * largest($8) : 0 }'

slowest_probes() { # PROGRAM
  awk -F, -v program="$1" -v max=$max_readiness_seconds "$probe_functions"'
    probe_seconds() <= max && probe_seconds() > slowest { slowest = probe_seconds() } END { print slowest + 0 }' "$state_before"
}

is_too_young() { # PROGRAM SECONDS
  local pid
  if pid=$(host_process "$1") && [ "$(ps --no-headers --format etimes --pid "$pid")" -ge "$2" ]; then return 0; fi
  echo "$1 has not run for $2 seconds"
}

# Prints the conditions that this node has, its pods, and whether a Service answers here.
node_state() {
  local kubectl=(kubectl --kubeconfig=/etc/kubernetes/kubelet.conf --request-timeout=10s)
  "${kubectl[@]}" get node "$node_name" \
    --output='jsonpath={range .status.conditions[?(@.status=="True")]}condition,{.type}{"\n"}{end}' || true
  "${kubectl[@]}" get pods --all-namespaces --field-selector="spec.nodeName=$node_name" \
    --output='jsonpath={range .items[*]}pod,{.metadata.namespace}/{.metadata.name},{.status.phase}{.metadata.deletionTimestamp},{.status.conditions[?(@.type=="Ready")].status},{.status.reason},{.spec..startupProbe.periodSeconds},{.spec..readinessProbe.periodSeconds},{.spec..readinessProbe.successThreshold}{"\n"}{end}' || true
  if curl --silent --output /dev/null --max-time 3 --noproxy '*' --cacert /etc/kubernetes/pki/ca.crt \
    "https://$service_endpoint/livez"; then echo service; fi
} 2>/dev/null

# Compares the state on standard input with the one before. Pods that are deleted or complete do not count. The kubelet
# gives a reason to those that it evicts or rejects. With pods_may_restart=yes, they need not be ready.
new_troubles() { # PROGRAM
  awk -F, -v may_restart="${pods_may_restart-}" -v program="$1" -v max=$max_readiness_seconds "$probe_functions"'
    { key = $1 " " $2 }
    FILENAME != "-" { before[key] = $3 " " $4; if ($1 != "service") known = 1; next }
    { now[key] }
    !known { next }
    $2 ~ /Pressure$/ && $1 == "condition" && !(key in before) { print "the node has " $2 }
    $3 == "Failed" && $5 != "" && $5 != "DeadlineExceeded" && before[key] !~ /^Failed/ { print "the " key " was stopped: " $5 }
    $3 == "Running" && $4 != "True" && before[key] == "Running True" && !may_restart && probe_seconds() <= max { print "the " key " is not ready" }
    END {
      if (("condition Ready" in before) && !("condition Ready" in now)) print "the node is not Ready, or cannot reach the API"
      if (("service " in before) && !("service " in now)) print "the Service kubernetes does not answer on this node"
    }' "$state_before" -
}
