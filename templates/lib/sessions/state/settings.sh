# shellcheck shell=bash
# The requests `settings` and `stored`: the settings of Kubernetes.

settings() {
  answer manifests manifest_changes -- controlPlane control_plane_manifests \
    -- given cat /etc/hakube/kubeadm-init.yaml -- network last_network \
    -- cluster stored_settings kubeadm-config ClusterConfiguration \
    -- kubelet stored_settings kubelet-config kubelet \
    -- kubeProxy stored_settings kube-proxy 'config\.conf'
}

# Prints the comment that names the pod network in the last boot script.
last_network() {
  local script=/var/lib/hakube/script.sh
  if [ -f $script ]; then sed -n '/^# network: /{n;p;q}' $script | grep . || echo '# none'; fi
}

control_plane_manifests() {
  local file
  for file in /etc/kubernetes/manifests/kube-{apiserver,controller-manager,scheduler}.yaml; do
    printf '\036' && cat "$file"
  done
}

# Prints what kubeadm would change in the manifests of this master, and a last line if the comparison succeeded. Only a
# kubeadm of the same version can compare.
manifest_changes() {
  local version changes
  version=v$(api_server_version)
  if changes=$(timeout 20 kubeadm upgrade diff "$version" --context-lines=0); then
    if [[ $changes == *@@* ]] && has_kubeadm "$version"; then echo "$changes"; fi
  elif has_kubeadm "$version"; then
    return 1
  fi
  echo compared
}

has_kubeadm() { [ "$(kubeadm version --output=short)" = "$1" ]; } # VERSION

stored_settings() { # CONFIGMAP KEY
  kubectl_admin --namespace=kube-system get configmap "$1" --output="jsonpath={.data.$2}"
}

stored() { answer objects stored_objects -- upgrading own_etcd get --print-value-only /hakube/upgrading; }

# Prints a list in JSON. For an object that does not exist, it has the API server's error.
stored_objects() {
  local paths=(api/v1/namespaces/kube-system/configmaps/{kubeadm-config,kubelet-config,kube-proxy,hakube-network}
    apis/apps/v1/namespaces/kube-system/{deployments/coredns,daemonsets/kube-proxy}
    'apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=kubernetes.io/service-name=kube-dns') server items
  server=$(own_api_server)
  items=$(curl_admin --fail-early --max-time 8 "${paths[@]/#/$server/}" | paste --serial --delimiters=,) &&
    echo "{\"items\":[$items]}"
}

pod_network() { answer objects kubectl_admin --namespace="$1" get daemonsets,deployments,configmaps --output=json; } # NAMESPACE
