# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# kubernetes: removes the kubelet, the pods, and everything that kubeadm created

readonly containerd_socket=/run/containerd/containerd.sock

kubernetes_is_gone() {
  if systemctl is-active hakube-restore.timer >&2; then
    die 'an interrupted drill would start the kubelet again'
  fi
  if systemctl is-active kubelet >&2; then die 'the kubelet is still running'; fi
  [ -z "$(kubernetes_files)" ] || die "files still exist, such as $(kubernetes_files | sed -n 1p)"
  [ -z "$(kubelet_mounts)" ] || die "still mounted: $(kubelet_mounts | paste --serial --delimiters=' ')"
  [ -z "$(containers)" ] || die "$(containers | wc --lines) containers still exist"
}

# `find` fails if one of the directories does not exist.
kubernetes_files() {
  find /etc/kubernetes /var/lib/kubelet /var/log/pods /var/log/containers -mindepth 1 -maxdepth 1 2>/dev/null | deletable || true
}

kubelet_mounts() { awk '$2 ~ "^/var/lib/kubelet/" { print $2 }' /proc/mounts | sort --reverse; }

containers() { if [ -S $containerd_socket ]; then ctr --namespace k8s.io containers ls --quiet; fi; }

remove_kubernetes() {
  assert_disks_are_unshared /var/lib/kubelet /var/log/pods /var/log/containers
  if systemctl is-active hakube-restore.timer >&2; then systemctl stop hakube-restore.timer; fi
  if systemctl cat kubelet >/dev/null 2>&1; then
    systemctl disable --quiet kubelet
    kubelet_service stop
  fi
  if command -v kubeadm >/dev/null; then
    if systemctl cat containerd >/dev/null 2>&1; then systemctl start containerd; fi # needed to remove the containers
    # Skip the etcd phase: if kubeadm cannot reach the cluster, that phase empties /var/lib/etcd. The next
    # step removes etcd when that is safe. There is no kubeconfig because kubeadm does not need the cluster
    # here.
    kubeadm reset --force --skip-phases=remove-etcd-member --cri-socket=unix://$containerd_socket --kubeconfig=/nonexistent
  fi
  kubelet_mounts | xargs --delimiter='\n' --no-run-if-empty umount
  remove_containers
  # A volume that is still mounted may contain user data. Delete nothing on other file systems.
  [ -z "$(kubelet_mounts)" ] || die "still mounted: $(kubelet_mounts | paste --serial --delimiters=' ')"
  kubernetes_files | delete_paths
}

# Removes the containers that kubeadm left.
remove_containers() {
  local id
  for id in $(containers); do
    ctr --namespace k8s.io tasks delete --force "$id" || true # it may have stopped already
    ctr --namespace k8s.io containers delete "$id"
  done
}
