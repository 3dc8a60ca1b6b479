# shellcheck shell=bash
# The request `versions`: what an upgrade depends on.

api_server_version() { sed -n 's/^ *image: .*kube-apiserver:v//p' /etc/kubernetes/manifests/kube-apiserver.yaml; }

versions() {
  answer apiServer api_server_version -- nodes nodes -- etcdFiles sha256sum /etc/etcd/etcd.env /etc/systemd/system/etcd.service
}
