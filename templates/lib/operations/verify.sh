# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Tests that the cluster works and is highly available. Runs on one master. It writes to etcd and creates pods in
# its own namespace, and always removes both at the end. If a run is killed, the next one cleans up. Only one
# verification runs at a time.

use operations/parts/checks.sh
use operations/parts/report_fact.sh
use operations/parts/verify_lock.sh
use operations/parts/verify_api.sh

verify_steps() {
  wait_step lock      630 take_lock
  trap 'with_timeout 150 remove_all || true; release_lock' EXIT
  check leftovers     150 remove_all
  check members        60 members_match_masters
  check etcd-writes    90 writes_reach_every_member
  check api-servers    30 api_servers_are_ready
  check load-balancer 120 load_balancer_reaches_masters
  check kubeconfig    120 kubeconfig_works
  check pods          240 every_node_runs_a_pod
  check pod-network   300 pods_reach_each_other
  check dns            60 dns_is_on_two_nodes
  check cleanup       150 remove_all
}

readonly namespace=$verify_namespace keys=/hakube/verify/

# Prints NAME ADDRESS for each master, with the address as in a URL.
masters() {
  local index address
  for index in "${!master_names[@]}"; do
    address=${master_addresses[index]}
    if [[ $address == *:* ]]; then address=[$address]; fi
    echo "${master_names[index]} $address"
  done
}

# Removes everything that this script created. The etcd keys also expire with their lease.
remove_all() {
  etcd_client "$etcd_endpoint" del --prefix $keys >/dev/null ||
    report_problem "the keys below $keys in etcd could not be deleted"
  kubectl_admin --request-timeout=0 delete namespace "$namespace" --ignore-not-found --timeout=120s ||
    report_problem "the namespace $namespace could not be deleted"
}

# ---------------------------------------------------------------------------------------------------------
# etcd

members_match_masters() {
  local members id learner peer name address
  members=$(list_members "$etcd_endpoint") || fail_check 'etcd did not list its members'
  while read -r name address; do
    if ! grep --quiet --fixed-strings --line-regexp "https://$address:2380"$'\t'"$name" <(cut --fields=3,5 <<<"$members"); then
      report_problem "$name is not an etcd member, or its member has not started"
    fi
  done < <(masters)
  while IFS=$'\t' read -r id learner peer _ name; do
    if [ "$name" = - ]; then name=$id; fi
    address=${peer#https://} address=${address%:2380}
    if ! grep --quiet --fixed-strings --line-regexp "$name $address" <<<"$(masters)"; then
      report_problem "etcd has a member that is not a master: $name at $address"
    fi
    if [ "$learner" = true ]; then report_problem "the etcd member $name is a learner and does not vote"; fi
  done <<<"$members"
  report_detail "$(wc --lines <<<"$members") members"
}

# Writes to each member, and reads every write back from each member's own disk.
writes_reach_every_member() {
  local lease name address reader reader_address count=0
  while read -r name address; do
    if members_are_healthy "https://$address:2379" >/dev/null; then
      echo "$name $address"
    else
      report_problem "the etcd member on $name does not answer"
    fi
  done < <(masters) >"$bundle/healthy"
  lease=$(etcd_client "$etcd_endpoint" lease grant 900 | awk '{ print $2 }') || fail_check 'etcd does not accept writes'
  while read -r name address; do
    if ! etcd_client "https://$address:2379" put --lease="$lease" "$keys$name" "$(decision runId) $name" >/dev/null; then
      report_problem "the etcd member on $name does not accept writes"
      continue
    fi
    while read -r reader reader_address; do
      if needs=none wait_for 10 'the write to arrive' has_key "$reader_address" "$name"; then
        count=$((count + 1))
      else
        report_problem "a write to the etcd member on $name cannot be read from the member on $reader"
      fi
    done <"$bundle/healthy"
  done <"$bundle/healthy"
  report_detail "$count reads: each write was read from each member"
}

has_key() { # ADDRESS NAME
  [ "$(etcd_client "https://$1:2379" get --consistency=s --print-value-only "$keys$2")" = "$(decision runId) $2" ]
}

# Uses the cluster like a person does: with a new certificate, through the load balancer.
kubeconfig_works() {
  kubeadm kubeconfig user --config=/etc/hakube/kubeadm-init.yaml --client-name=hakube-verify --org=kubeadm:cluster-admins \
    --validity-period=1h >"$bundle/people.conf"
  local people=(kubectl --kubeconfig="$bundle/people.conf" --request-timeout=20s)
  "${people[@]}" auth can-i '*' '*' >/dev/null || report_problem 'an administrator kubeconfig does not have all permissions'
  verify_namespace_document | "${people[@]}" apply --server-side --filename=- ||
    report_problem 'writing through the load balancer failed'
}

# ---------------------------------------------------------------------------------------------------------
# pods

every_node_runs_a_pod() {
  local name
  verify_documents | apply_objects
  needs=kube-apiserver wait_for 180 'every node to run a pod' all_nodes_have_pods || true
  while read -r name _; do report_problem "$name is not Ready"; done < <(awk '$2 != "True"' "$bundle/nodes")
  while read -r name; do report_problem "$name is in the definition but not in the cluster"; done < <(missing_nodes)
  while read -r name; do report_problem "$name runs no pod$(latest_warning "$name")"; done < <(nodes_without_pods)
  report_detail "$(wc --lines <"$bundle/pods") of $(wc --lines <"$bundle/nodes") nodes run one"
}

# Prints NODE and whether it is Ready, one per line. Each node writes its own conditions. As JSON, they cannot
# contain the line of another node.
nodes() {
  kubectl_admin get nodes --output='jsonpath={range .items[*]}{.metadata.name}{" "}{.status.conditions[?(@.type=="Ready")]}{"\n"}{end}' |
    awk '{ print $1, /[{,]"status":"True"/ ? "True" : "False" }' | sort
}

# Writes the ready pods to a file as NODE POD ADDRESSES, one per line. In a dual-stack cluster, a pod has two
# addresses, separated by a comma.
ready_pods() {
  kubectl_admin --namespace="$namespace" get pods --output='jsonpath={range .items[*]}{.spec.nodeName}{" "}{.metadata.name}{" "}{.status.podIPs[*].ip}{" "}{.status.conditions[?(@.type=="Ready")]}{"\n"}{end}' |
    awk '/[{,]"status":"True"/ { print $1, $2, $3 ($4 ~ /^{/ ? "" : "," $4) }' | sort >"$bundle/pods"
}

missing_nodes() { printf '%s\n' "${defined_nodes[@]}" | sort | comm -23 - <(cut --delimiter=' ' --fields=1 "$bundle/nodes"); }

nodes_without_pods() { cut --delimiter=' ' --fields=1 "$bundle/pods" | comm -23 "$bundle/ready" -; }

# Check each time which nodes are Ready. A machine that just failed still counts as Ready for almost a
# minute, and there is no point in waiting for its pod after that.
all_nodes_have_pods() {
  local missing all
  all=$(nodes) || return 1 # try again
  printf '%s\n' "$all" >"$bundle/nodes"
  awk '$2 == "True" { print $1 }' "$bundle/nodes" >"$bundle/ready"
  ready_pods
  missing=$(nodes_without_pods)
  [ -z "$missing" ] || die "$missing"
}

# Prints the latest warning of the node's kubelet, or of Kubernetes itself, for example if a webhook refuses pods.
latest_warning() { # NODE
  local warnings
  warnings=$(kubectl_admin --namespace="$namespace" get events --field-selector=type=Warning \
    --output='jsonpath={range .items[*]}{.source.host}: {.message}{"\n"}{end}')
  { grep "^$1: " <<<"$warnings" || grep '^: ' <<<"$warnings" || true; } | tail --lines=1 | sed 's/^[^:]*//'
}

# Each pod connects to the other pods and, by name, to the Service. In large clusters each pod connects to
# the next twenty.
pods_reach_each_other() {
  [ -s "$bundle/pods" ] || fail_check 'no pod is running'
  test_from_all_pods
  while read -r line; do report_problem "$line"; done < <(grep --invert-match '^ok ' "$bundle/asked")
  while read -r line; do
    report_problem "pings reach the pod on $line, but TCP does not: a network card may compute wrong checksums"
  done < <(pods_that_only_answer_pings)
  report_detail "$(awk '/^ok / { sum += $2 } END { print sum + 0 }' "$bundle/asked") connections between pods, $verify_bytes bytes each"
}

# The Service is only seconds old, and kube-proxy and CoreDNS may not know it yet. If they have lost their connection to
# an API server, they wait up to a minute before they connect again, and as long again before they read what they have
# missed. No other problem gets this time.
test_from_all_pods() {
  local end
  end=$(in_seconds 120)
  while true; do
    cut --delimiter=' ' --fields=1,2 "$bundle/pods" | xargs --max-args=2 --max-procs=8 /bin/bash "$script" test_from_pod >"$bundle/asked"
    if ! only_service_is_missing || has_passed "$end"; then return 0; fi
    echo 'the new service does not answer on all nodes yet; trying again' >&2
    sleep 2
  done
}

only_service_is_missing() {
  awk '/^ok / { next } / does not (find the name|reach the service) / { service = 1; next } { other = 1 }
    END { exit !(service && !other) }' "$bundle/asked"
}

# Some network cards compute wrong checksums for TCP packets inside a tunnel. Pings have another checksum. Tests
# at most five pods, from this master.
pods_that_only_answer_pings() {
  local name address
  while read -r name _ address; do
    if grep --quiet --fixed-strings "does not reach $name (" "$bundle/asked"; then echo "$name ${address%,*}"; fi
  done <"$bundle/pods" | sed --quiet 1,5p | while read -r name address; do
    # shellcheck disable=SC2016 # expanded by the inner shell
    if ping -c 1 -W 2 "$address" >/dev/null && ! timeout 5 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$address" "$verify_port"; then
      echo "$name"
    fi </dev/null 2>/dev/null
  done
}

# test_from_pod NODE POD: a compromised worker can answer anything, so the answers have a limited length.
# On Ubuntu 26.04, AppArmor can forbid the signal with which `timeout` stops a program. So `read` sets the time limits,
# and what still waits ends with the pod. It gets only the sums, because it takes seconds for the bytes themselves.
test_from_pod() {
  local others answers
  mapfile -t others < <(awk -v me="$1" '{ line[NR] = $1 "=" $3; if ($1 == me) at = NR } END { for (i = 1; i < NR && i <= 20; i++) print line[(at + i - 1) % NR + 1] }' "$bundle/pods")
  # shellcheck disable=SC2016 # expanded by the shell in the pod
  if ! answers=$(kubectl_admin --namespace="$namespace" exec "$2" -- /usr/bin/bash -c '
    PATH=/usr/bin
    count_bytes() { # ADDRESS: prints the sum so far, whenever more has arrived
      local sum=0 part
      exec 2>/dev/null 3<>"/dev/tcp/$1/$port" || exit
      while echo "$sum" && [ "$sum" -lt "$expected" ]; do
        part=$(dd bs=$((expected - sum)) count=1 <&3 | wc --bytes)
        [ "$part" -gt 0 ] || break
        sum=$((sum + part))
      done
    }
    ask() { # NAME ADDRESS
      local bytes sum end=$((SECONDS + 20))
      while [ "$SECONDS" -lt "$end" ] && read -r -t 10 sum; do bytes=$sum; done < <(count_bytes "$2")
      if [ "$bytes" = "$expected" ]; then echo ok; else echo "$1 ($2): ${bytes:-no answer}"; fi
    }
    port=$1 expected=$2 service=$3
    shift 3
    for other; do
      addresses=${other#*=}
      for address in ${addresses//,/ }; do ask "${other%%=*}" "$address" & done
    done
    wait
    addresses=$(getent ahosts "$service" | while read -r address kind _; do if [ "$kind" = STREAM ]; then echo "$address"; fi; done)
    if [ -z "$addresses" ]; then echo "DNS $service"; fi
    for address in $addresses; do ask "the service" "$address"; done
    ' _ "$verify_port" "$verify_bytes" "$namespace.$namespace.svc.$dns_domain" "${others[@]}" 2>&1 | head --bytes=10000); then
    echo "no command can be run in the pod on $1: ${answers:0:200}"
    return 0
  fi
  awk -v me="$1" -v expected="$verify_bytes" '$0 == "ok" { count++; next }
    /^DNS / { print "a pod on " me " does not find the name " $2; next }
    /: no answer$/ { sub(/: [^:]*$/, ""); print "a pod on " me " does not reach " $0; next }
    { bytes = $NF; sub(/: [0-9]*$/, ""); print "a pod on " me " gets " bytes " of " expected " bytes from " $0 ": the MTU of the pod network may be too large" }
    END { print "ok", count + 0 }' <<<"$answers"
}

# Checks which nodes have a ready CoreDNS pod. If there is only one, DNS fails with that node.
dns_is_on_two_nodes() {
  local hosts
  hosts=$(kubectl_admin --namespace=kube-system get endpointslices --selector=kubernetes.io/service-name=kube-dns \
    --output='jsonpath={range .items[*].endpoints[?(@.conditions.ready==true)]}{.nodeName}{"\n"}{end}' | sort --unique)
  [ -n "$hosts" ] || fail_check 'no CoreDNS answers'
  report_detail "on ${hosts//$'\n'/, }"
  if [ "$(wc --lines <<<"$hosts")" -lt 2 ] && [ "$(wc --lines <"$bundle/nodes")" -ge 2 ]; then
    report_problem "CoreDNS answers on one node only: $hosts"
  fi
}
