# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Installs the CAs of etcd and the front proxy on a master, and its certificates from them. All masters must trust
# these CAs already: see trust_cas.sh.

use operations/parts/reload_cas.sh

use_cas_steps() {
  step pki              60 secrets_are_installed     install_secrets
  step etcd            600 etcd_has_loaded_cas       reload_etcd
  step control-plane   600 api_server_has_loaded_cas reload_api_server
  wait_step api-server 300 wait_for_admin_access
}
