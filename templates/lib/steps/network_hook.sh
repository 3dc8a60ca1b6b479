# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Part of the step network: runs the hook networkProvider of the cluster definition

# hakube cannot check what this script installs, so a key in etcd records that it ran.
network_is_applied() { etcd_client "$etcd_endpoint" get --keys-only /hakube/network | grep .; }

apply_network_once() {
  KUBECONFIG=$admin_conf network_provider
  etcd_client "$etcd_endpoint" put /hakube/network applied
}
