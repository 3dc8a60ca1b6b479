# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Makes a master trust new CAs for etcd and the front proxy. The bundle has only the certificates of the CAs: the
# master keeps its own ones, because other masters may not trust the new CAs yet.

use operations/parts/reload_cas.sh

trust_cas_steps() {
  step pki              60 secrets_are_installed     install_secrets
  step etcd            600 etcd_has_loaded_cas       reload_etcd
  step control-plane   600 api_server_has_loaded_cas reload_api_server
  wait_step api-server 300 wait_for_admin_access
}
