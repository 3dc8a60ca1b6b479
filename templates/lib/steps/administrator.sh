# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# administrator: `sudo kubectl` works without options. For people, `hakube kubeconfig` creates kubeconfigs that
# expire soon. Those that an earlier hakube made in /etc/kubernetes/users stay, and `hakube status` lists them.

readonly root_kubeconfig=$HOME/.kube/config # HOME is that of root

# `kubeadm init` leaves this file on the masters. It bypasses RBAC.
readonly super_admin_conf=/etc/kubernetes/super-admin.conf

root_is_administrator() {
  root_has_kubeconfig || die "$root_kubeconfig is missing or will expire, so sudo kubectl cannot rely on it"
  [ ! -e $super_admin_conf ] || die "$super_admin_conf still exists"
}

# hakube does not renew the kubeconfigs in /etc/kubernetes/users, so root must not depend on one.
root_has_kubeconfig() { [ -e "$root_kubeconfig" ] && [[ $(readlink "$root_kubeconfig") != /etc/kubernetes/users/* ]]; }

make_root_administrator() {
  rm -f $super_admin_conf
  mkdir -p "${root_kubeconfig%/*}"
  # Never replace a kubeconfig that a person created.
  if ! root_has_kubeconfig; then ln --symbolic --force "$admin_conf" "$root_kubeconfig"; fi
}
