# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Stores the old settings of the kubelets in the cluster again, because the new ones have failed on a node.
# Otherwise new nodes would get them. Runs on one master.

use operations/parts/configmaps.sh

undo_settings_steps() {
  hook undo 120 undo_settings
}

undo_settings() {
  if [ ! -e "$old_kubelet_configmap" ]; then return 0; fi
  retry_for 60 restore_configmap kubelet-config "$(<"$old_kubelet_configmap")"
  note_change
  rm "$old_kubelet_configmap"
}
