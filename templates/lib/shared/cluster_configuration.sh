# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# kubeadm's configuration in the cluster

# Changes kubeadm's configuration in the cluster. All its other settings must stay as they are, because new control planes
# are made from them.
patch_cluster_configuration() { # JSON
  local configuration
  configuration=$(kubectl_admin --namespace=kube-system get configmap kubeadm-config \
    --output='jsonpath={.data.ClusterConfiguration}')
  configuration=$(kubectl patch --local --filename=- --type=merge --output=yaml --patch="$1" <<<"$configuration")
  kubectl create configmap kubeadm-config --namespace=kube-system --dry-run=client --output=yaml \
    --from-file=ClusterConfiguration=/dev/stdin <<<"$configuration" |
    apply_objects
}
