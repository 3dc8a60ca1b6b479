# ---------------------------------------------------------------------------------------------------------
# control-plane: in a new cluster, all masters run `kubeadm init` at the same time. They have the same CAs and
# settings, and etcd already runs, so none has to wait for another. In an existing cluster, a master joins.
# Each API server uses only the etcd on its own machine, so it is ready only while that etcd is healthy.

<%~ include("@steps/kubectl", it) -%>
control_plane_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("control-plane") }) -%>
}

control_plane_is_running() {
  control_plane_files file_matches
  cluster_is_initialized || die 'the cluster is not initialized'
  if [ "$(has_joined)" = no ]; then die "$node_name has not joined the control plane"; fi
  # After a boot the API server needs a moment to start.
  wait_for_api_server
  [ "$(has_joined)" = yes ]
}

# From now on the installer refuses settings that cannot change in a running cluster.
report_control_plane() { record '"event":"fact","name":"initialized","value":"yes"'; }

# Prints yes if this node is part of the control plane, or no. It checks the label that kubeadm sets at the
# end of a join. No answer is not "no": treating it as "not joined" would reset a healthy master.
has_joined() {
  local labels ask=(get node "$node_name" --ignore-not-found --output='jsonpath={.metadata.labels}')
  if [ ! -e /etc/kubernetes/kubelet.conf ]; then
    echo no
    return 0
  fi
  labels=$(kubectl_node --server=https://$private_ip:6443 "${ask[@]}") ||
    labels=$(kubectl_node --server=https://$control_plane_endpoint "${ask[@]}") ||
    die "neither this node's API server nor the load balancer answered, so it is not known whether this node" \
      'has joined; nothing was changed'
  case $labels in
    *node-role.kubernetes.io/control-plane*) echo yes ;;
    *) echo no ;;
  esac
}

start_control_plane() {
  local initialized
  control_plane_files write
  # `init` and `join` would only warn about misspelled settings.
  kubeadm config validate --config=/etc/hakube/kubeadm-init.yaml
  kubeadm config validate --config=/etc/hakube/kubeadm-join.yaml
  initialized=$(initialized) # fails if etcd does not answer
  if [ "$initialized" = yes ]; then
    # kubeadm gives up after ten seconds if the API server that answers it fails.
    retry_for 60 /bin/bash "$script" join_control_plane
  else
    reset_unfinished_kubeadm
    kubeadm init --config=/etc/hakube/kubeadm-init.yaml \
      --skip-phases=upload-config/kubeadm,bootstrap-token,addon,show-join-command
    etcd_client $etcd_endpoint lock --ttl=60 /hakube/locks/cluster /bin/bash "$script" initialize_cluster
  fi
}

# Called while holding the lock. Another master may have been faster.
initialize_cluster() {
  if [ "$(initialized)" = yes ]; then return 0; fi
  kubeadm init phase upload-config kubeadm --config=/etc/hakube/kubeadm-init.yaml
  kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml --skip-token-print
<% if (it.usesKubeProxy) { -%>
  kubeadm init phase addon kube-proxy --config=/etc/hakube/kubeadm-init.yaml
<% } -%>
  kubeadm init phase addon coredns --config=/etc/hakube/kubeadm-init.yaml
<% if (it.hasDnsRules) { -%>
  kubectl_admin --namespace=kube-system patch deployment coredns --patch-file=/etc/hakube/coredns-patch.yaml
<% } -%>
  # Written last: from now on, other machines join.
  etcd_client $etcd_endpoint put /hakube/initialised "{\"by\":\"$node_name\",\"run\":\"$(decision runId)\"}"
}

join_control_plane() {
  local joined
  joined=$(has_joined)
  if [ "$joined" = yes ]; then
    repair_api_certificate
    if [ ! -e /etc/kubernetes/manifests/kube-apiserver.yaml ]; then
      kubeadm init phase control-plane apiserver --config=/etc/hakube/kubeadm-init.yaml
    fi
    systemctl start kubelet # it has joined, so only its API server is missing
  elif may_fail /bin/bash "$script" api_server_is_ready; then
    # Do not reset this node, because its API server may be the only one. Either the join was interrupted
    # just before its end, or a user deleted the node. The kubelet registers it again when it starts.
    systemctl restart kubelet
    wait_for 60 "the node $node_name to appear in the cluster" \
      kubectl_node --server=https://$private_ip:6443 get node $node_name
    kubeadm init phase mark-control-plane --config=/etc/hakube/kubeadm-init.yaml
  else
    rejoin_control_plane
  fi
  wait_for_api_server
}

rejoin_control_plane() {
  local administrator=(kubectl --kubeconfig="$bundle/admin.conf" --request-timeout=60s)
  kubeadm kubeconfig user --config=/etc/hakube/kubeadm-init.yaml --client-name=hakube --org=kubeadm:cluster-admins \
    --validity-period=1h >$bundle/admin.conf
  # Remove nothing before another API server answers.
  if ! wait_for 120 'an API server to answer through the load balancer' "${administrator[@]}" get --raw=/readyz; then
<% if (it.definition.loadBalancer.type === "keepalived") { -%>
    # No API server runs here yet, so the address belongs to another master.
    if ip -oneline -4 address show to $virtual_address/32 | grep . >/dev/null; then
      die "this master has taken the virtual IP $virtual_address, because VRRP (IP protocol 112) from the other masters does" \
        'not reach it; allow it in all firewalls between the masters'
    fi
<% } -%>
    exit 1
  fi
  reset_unfinished_kubeadm
  # A master that lost its disk still has a Node object. kubeadm refuses to join with that name while the
  # Node is Ready.
  "${administrator[@]}" delete node $node_name --ignore-not-found
  rm $bundle/admin.conf
  restart_kubelet_when_api_is_up &
  # shellcheck disable=SC2064 # expand $! now: this is the process to stop when kubeadm exits
  trap "kill $! 2>/dev/null || true" EXIT
  kubeadm join --config=/etc/hakube/kubeadm-join.yaml
}

# kubeadm starts the kubelet before the API server on this machine. The kubelet backs off while that server
# is down. Restarting it once the server answers saves up to 30 seconds.
restart_kubelet_when_api_is_up() {
  if wait_for 2400 'the API server on this node' kubectl_admin get --raw=/readyz; then systemctl restart kubelet; fi
}

# Containers, files and ports left by an interrupted init or join would block the next one.
reset_unfinished_kubeadm() {
  if [ ! -e /etc/kubernetes/manifests/kube-apiserver.yaml ] && [ ! -e /etc/kubernetes/kubelet.conf ] &&
    [ ! -e $admin_conf ]; then return 0; fi
  echo 'an earlier kubeadm run on this node did not finish: starting over'
  # Always skip this phase: if kubeadm cannot reach the cluster, the phase empties /var/lib/etcd.
  kubeadm reset --force --skip-phases=remove-etcd-member
  # The reset has deleted the certificates too.
  install_secrets
  install_node_certificate
}

