# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Moves the pods of this node away from a master that does not answer. Pods reach the API through the Service
# `kubernetes`, not through haproxy. Without this script, their connections to a master that has lost power
# would hang for 45 seconds or more. While all masters answer, the script changes nothing.
set -euo pipefail
shopt -s nullglob

if [[ $service_ip == *:* ]]; then ip=ip6; else ip=ip; fi
readonly table="$ip hakube-api-failover"
declare -A masters rounds_left
for index in "${!master_names[@]}"; do masters[${master_names[index]}]=${master_addresses[index]}; done
remote_masters=${#masters[@]}
if [ "$role" = master ]; then remote_masters=$((remote_masters - 1)); fi

# Cilium chooses a master before the node sees a pod's packet. So these packets no longer have the Service's address.
uses_cilium() { [ "$network_name" = cilium ]; }

main() {
  local state previous=''
  while read_health_checks; do
    find_lost_masters
    state="ready: ${ready[*]:-none}; unreachable: ${unreachable[*]:-none}; lost: ${lost[*]:-none}"
    if [ "$state" = "$previous" ]; then continue; fi
    echo "$state"
    fail_over
    previous=$state
  done < <(health_checks)
  echo 'haproxy does not answer' >&2
  exit 1
}

# Sorts the addresses of the masters by the results of haproxy's checks:
#   ready        haproxy uses this master
#   awaited      ready, but a check still runs (haproxy writes a star), or its time has just run out
#   unreachable  the last check could not connect (L4TOUT, L4CON)
#   silent       unreachable, but not refused. An API server that refuses may still be finishing requests.
read_health_checks() {
  local columns name address
  ready=() awaited=() unreachable=() silent=()
  while IFS=, read -ra columns; do
    name=${columns[1]}
    if [ "$name" = BACKEND ]; then return 0; fi # the last line of each answer
    address=${masters[$name]:-}
    if [ -z "$address" ]; then continue; fi
    case ${columns[17]},${columns[36]},${columns[56]} in # status, check_status, last_chk
      *refused*) unreachable+=("$address") ;;
      *L4*) unreachable+=("$address") silent+=("$address") ;;
      UP*,\** | UP*TOUT*) ready+=("$address") awaited+=("$address") ;;
      UP*) ready+=("$address") ;;
    esac
  done
  return 1
}

# Asks haproxy twice a second, over one connection. Each answer has one line of CSV per master. The pause is a read
# from a pipe that stays empty, because `sleep` would start 170,000 programs a day.
health_checks() {
  { echo prompt && while echo 'show stat'; do read -rt 0.5 || true; done; } <> <(:) |
    socat - UNIX-CONNECT:/run/hakube-api-proxy/stats.sock |
    grep --line-buffered '^kubernetes-api,'
}

# A master is lost if it stays silent for more than 5 rounds of the main loop. By then, haproxy has checked it again.
find_lost_masters() {
  local address were_lost=" ${lost[*]:-} "
  lost=()
  for address in "${masters[@]}"; do
    if [[ " ${silent[*]} " != *" $address "* ]]; then
      rounds_left[$address]=5
    elif [ ${#silent[@]} -ge "$remote_masters" ]; then
      # This node is probably the one without a network. When it is back, all checks need time to pass again.
      rounds_left[$address]=10
    elif [ "${rounds_left[$address]:=5}" -gt 0 ]; then
      rounds_left[$address]=$((${rounds_left[$address]} - 1))
    elif [[ $were_lost == *" $address "* ]] || another_master_answers; then
      lost+=("$address")
    fi
  done
}

# Only a finished check shows that this node has a network. One that had connected when the network failed keeps its
# master ready for several more seconds.
another_master_answers() { [ $((${#silent[@]} + ${#awaited[@]})) -lt "$remote_masters" ]; }

fail_over() {
  local address
  if [ ${#unreachable[@]} = 0 ] || [ ${#ready[@]} = 0 ]; then
    remove_redirect
    return
  fi
  # Redirect first, so that pods do not reconnect to the same master.
  redirect_new_connections
  for address in "${lost[@]}"; do close_connections "$address"; done
}

# These rules run before those of kube-proxy (priority -100). Packets still go to port 6443 of a master, so
# firewalls and network policies need no change.
redirect_new_connections() {
  local index targets='' redirect cilium_rule=''
  for index in "${!ready[@]}"; do targets+="$index : ${ready[index]}, "; done
  redirect="dnat to numgen inc mod ${#ready[@]} map { $targets } : 6443"
  if uses_cilium; then
    cilium_rule="ip saddr $pod_network ip daddr { $(printf '%s, ' "${unreachable[@]}") } tcp dport 6443 $redirect"
  fi
  nft --file - <<END
add table $table
delete table $table
table $table {
  chain pods {
    type nat hook prerouting priority -110
    $ip daddr $service_ip tcp dport 443 $redirect
    $cilium_rule
  }
  chain host_network {
    type nat hook output priority -110
    $ip daddr $service_ip tcp dport 443 $redirect
  }
  chain source_address {
    type nat hook postrouting priority 110
    ct original $ip daddr $service_ip fib saddr type local masquerade
  }
}
END
}

# Connections that were redirected stay open. `add` prevents an error if the table does not exist.
remove_redirect() { nft "add table $table; delete table $table"; }

# close_connections MASTER: closes the sockets, because a client that only waits for events would notice nothing
close_connections() {
  local sources namespace
  echo "closing the connections of pods to $1"
  # In batches, because ss ignores a filter with thousands of addresses.
  while mapfile -t -n 500 sources && [ ${#sources[@]} -gt 0 ]; do
    for namespace in /proc/self/ns/net /run/netns/*; do
      # This fails if the pod has just stopped.
      nsenter --net="$namespace" ss --kill --tcp --numeric dst "[$service_ip]:443" and \
        '(' src "${sources[0]}" "${sources[@]/#/or src }" ')' >/dev/null || true
    done
  done < <(forget_connections "$1" | sed -E '/TIME_WAIT/d; s/^[^=]*src=(\S+) dst=\S+ sport=([0-9]+) .*/[\1]:\2/')
}

# forget_connections MASTER: deletes and prints the kernel's entries for connections through the Service to
# this master. conntrack fails if there are none.
forget_connections() {
  conntrack --delete --proto tcp --orig-dst "$service_ip" --reply-src "$1" || true
  if uses_cilium; then
    conntrack --delete --proto tcp --orig-src "$pod_network" --reply-src "$1" --reply-port-src 6443 || true
  fi
}

"${1:-main}"
