# ---------------------------------------------------------------------------------------------------------
# Steps for the whole cluster. They run on one master, chosen by the installer.

# A kubelet may not set every label on its own node, so the labels are set here.
node_labels() {
<% for (const { nodeName, labels } of it.labels) { -%>
  "$1" <%= it.sh(nodeName) %><% for (const [key, value] of labels) { %> <%= it.sh(key + "=" + value) %><% } %>

<% } -%>
  true
}

labels_are_set() { node_labels node_has_labels; }

set_labels() { node_labels label_node; }

# Nodes that have not joined yet get their labels later.
node_has_labels() { # NODE LABEL...
  local selector
  if ! node_exists "$1"; then return 0; fi
  selector=$(printf '%s,' "${@:2}")
  kubectl_admin get nodes --selector="${selector%,}" --output=name | grep --line-regexp "node/$1"
}

label_node() { # NODE LABEL...
  if node_exists "$1"; then kubectl_admin label node "$1" --overwrite "${@:2}"; fi
}

# kubeadm deploys CoreDNS with two pods. If both run on one node, they fail together. If they run on
# workers, losing a master affects neither. They started before the workers had joined, and Kubernetes does
# not move running pods. A restart lets the scheduler place them again. hakube does this once; after that,
# placement is up to the scheduler.
dns_is_spread() {
  local hosts nodes
<% if (it.definition.hooks.cloudProvider) { -%>
  if ! /bin/bash "$script" nodes_are_initialized; then
    echo 'CoreDNS and all other pods wait for a cloud-controller-manager, which you have to install'
    return 0
  fi
<% } -%>
  hosts=$(ready_dns_nodes | sort --unique) nodes=$(ready_nodes '')
  if [ "$(count "$hosts")" -lt 2 ] && [ "$(count "$hosts")" -lt "$(count "$nodes")" ]; then
    die "CoreDNS runs only on: $hosts"
  fi
  if dns_should_move "$hosts"; then die 'CoreDNS still runs on a master; it should move to workers'; fi
}

dns_should_move() { # HOSTS
  grep --line-regexp --fixed-strings "$(ready_nodes node-role.kubernetes.io/control-plane)" <<<"$1" &&
    [ "$(count "$(ready_nodes '!node-role.kubernetes.io/control-plane')")" -ge 2 ] && ! dns_was_restarted
}

count() { grep --count . <<<"$1" || true; } # LINES

# Prints the nodes with a ready CoreDNS pod, one per line.
ready_dns_nodes() {
  kubectl_admin --namespace=kube-system get endpointslices --selector=kubernetes.io/service-name=kube-dns \
    --output='go-template={{range .items}}{{range .endpoints}}{{if .conditions.ready}}{{.nodeName}}{{"\n"}}{{end}}{{end}}{{end}}'
}

ready_nodes() { kubectl_admin get nodes --no-headers --selector="$1" | awk '$2 == "Ready" { print $1 }'; } # SELECTOR

wait_for_dns() {
  if kubectl_admin --request-timeout=0 --namespace=kube-system rollout status deployment coredns --timeout=360s; then
    return 0
  fi
  kubectl_admin --namespace=kube-system logs --selector=k8s-app=kube-dns --tail=5 --prefix >&2 || true
  # A node with too little free space, for example, has the taint disk-pressure and starts no pods.
  kubectl_admin get nodes --output='custom-columns=NODE:.metadata.name,TAINTS:.spec.taints[*].key' >&2 || true
  die 'CoreDNS is not ready; its last messages and the taints of the nodes are above'
}

dns_was_restarted() {
  kubectl_admin --namespace=kube-system get deployment coredns --output='jsonpath={.spec.template.metadata.annotations}' |
    grep --fixed-strings kubectl.kubernetes.io/restartedAt
}

spread_dns() {
  # Do not wait for the first pods of a new cluster. They have to move, or they started before the network of their
  # node, and then Kubernetes takes at least 10 seconds to try again.
  if dns_was_restarted; then
    wait_for_dns
    if may_fail /bin/bash "$script" dns_is_spread; then return 0; fi
  fi
  # A node that has just become ready may still have a taint, and then both pods start on another one.
  for _ in 1 2 3; do
    kubectl_admin --namespace=kube-system rollout restart deployment coredns
    wait_for_dns
    if wait_for 20 'CoreDNS to run on two nodes' /bin/bash "$script" dns_is_spread; then return 0; fi
  done
  return 1
}

