# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# cluster-info: this ConfigMap tells programs outside of the cluster its address and its CA

cluster_info() {
  kubectl_admin --namespace=kube-public get configmap cluster-info --ignore-not-found --output='jsonpath={.data.kubeconfig}'
}

# Without this ConfigMap, there is nothing to change.
set_in_cluster_info() { # FIELD VALUE
  local kubeconfig
  kubeconfig=$(cluster_info)
  if [ -z "$kubeconfig" ]; then return 0; fi
  printf '%s\n' "$kubeconfig" | sed "s|^\( *$1: \).*|\1$2|" |
    kubectl create configmap cluster-info --namespace=kube-public --dry-run=client --output=yaml --from-file=kubeconfig=/dev/stdin |
    apply_objects
}
