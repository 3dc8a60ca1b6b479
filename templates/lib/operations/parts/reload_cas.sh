# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Restarting etcd and the API server, after their CAs or the certificates from these have changed

use operations/parts/running.sh
use operations/parts/restart.sh

etcd_has_loaded_cas() {
  etcd_runs_since "$(latest_mtime /etc/etcd/pki/*.crt)"
  members_are_healthy "$etcd_endpoint"
}

reload_etcd() { restart_etcd true; }

api_server_has_loaded_cas() {
  runs_since kube-apiserver "$(latest_mtime /etc/kubernetes/pki/{etcd/ca,apiserver-etcd-client,front-proxy-{ca,client}}.crt)"
}

# The API server stops together with etcd, so the kubelet may have started it again by now.
reload_api_server() {
  if ! may_fail in_new_shell api_server_has_loaded_cas; then restart_static_pod kube-apiserver; fi
}
