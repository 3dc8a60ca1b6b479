# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# kubelet: gives a new node the settings that only its own kubelet has. After the node has joined, only
# operations/apply_settings.sh changes them, because it can undo that.

kubelet_is_prepared() { [ -e /etc/kubernetes/kubelet.conf ] || kubelet_files file_matches; }

prepare_kubelet() {
  kubelet_files write
  systemctl daemon-reload
}
