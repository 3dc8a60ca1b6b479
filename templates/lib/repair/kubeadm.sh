# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Starting over after an interrupted kubeadm

# Containers, files and ports left by an interrupted init or join would block the next one.
reset_unfinished_kubeadm() {
  if [ ! -e /etc/kubernetes/manifests/kube-apiserver.yaml ] && [ ! -e /etc/kubernetes/kubelet.conf ] &&
    [ ! -e "$admin_conf" ]; then return 0; fi
  echo 'an earlier kubeadm run on this node did not finish: starting over'
  # Always skip this phase: if kubeadm cannot reach the cluster, the phase empties /var/lib/etcd.
  kubeadm reset --force --skip-phases=remove-etcd-member
  # The reset has deleted the certificates too.
  install_secrets
  install_node_certificate
}
