# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Stopping the kubelet at a moment when that does no harm

# kubelet_service stop|restart: as systemctl does it, but waits up to ten seconds while a container is being created.
# A kubelet that exits cancels its requests, and containerd then kills runc halfway. The unfinished container keeps its
# pod from being deleted. With cgroup v1 it can stay frozen, so that not even SIGKILL ends it.
kubelet_service() {
  local end
  end=$(in_seconds 10)
  while runc_creates_container && ! has_passed "$end"; do sleep 0.1; done
  systemctl "$1" kubelet
}

runc_creates_container() { pgrep --full 'runc --root \S+/k8s\.io .* create --bundle ' >/dev/null; }
