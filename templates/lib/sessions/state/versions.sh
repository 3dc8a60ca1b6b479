# shellcheck shell=bash
# The request `versions`: what an upgrade depends on.

api_server_version() { sed -n 's/^ *image: .*kube-apiserver:v//p' /etc/kubernetes/manifests/kube-apiserver.yaml; }

versions() {
  printf '{"apiServer":%s,"nodes":%s' "$(output_of api_server_version)" "$(output_of nodes)"
  printf ',"etcdFiles":%s' "$(output_of sha256sum /etc/etcd/etcd.env /etc/systemd/system/etcd.service)"
  printf ',"upgrading":%s}\n' "$(output_of unfinished_upgrade)"
}

unfinished_upgrade() { own_etcd get --print-value-only /hakube/upgrading; }
