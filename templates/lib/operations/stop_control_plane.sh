# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Stops the control plane on a master, which leaves the cluster. Its API server could not answer any request without
# its etcd member. To start the control plane again: systemctl start kubelet

use operations/parts/control_plane_stop.sh

stop_control_plane_steps() {
  step control-plane 300 control_plane_is_stopped stop_control_plane
}
