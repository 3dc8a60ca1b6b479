# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Installs the cluster's current keys for Secrets and service accounts on a master, and restarts the programs that
# use them.

use operations/parts/running.sh
use operations/parts/restart.sh

use_keys_steps() {
  step pki            60 secrets_are_installed  install_secrets
  step control-plane 900 control_plane_uses_keys restart_control_plane
  wait_step api-server 300 wait_for_admin_access
}

# ---------------------------------------------------------------------------------------------------------
# control-plane: restarts what was started before its keys changed

control_plane_uses_keys() {
  api_server_uses_keys
  after_lost_lease kube-controller-manager controller_manager_uses_key
}

# shellcheck disable=SC2046 # paths without spaces
api_server_uses_keys() { runs_since kube-apiserver "$(latest_mtime $(secrets print_secret_path))"; }

controller_manager_uses_key() { runs_since kube-controller-manager "$(latest_mtime /etc/kubernetes/pki/sa.key)"; }

# Under the lock, so that no other command restarts another API server at the same time.
restart_control_plane() { with_etcd_lock "$etcd_endpoint" restart_outdated; }

restart_outdated() {
  if ! may_fail in_new_shell api_server_uses_keys; then
    restart_static_pod kube-apiserver
    wait_for_admin_access
  fi
  if ! may_fail in_new_shell controller_manager_uses_key; then restart_static_pod kube-controller-manager; fi
}
