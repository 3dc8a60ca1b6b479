# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Ends a rollback without a snapshot: what all nodes share gets the old version too. Runs on one master.

use operations/parts/store_settings.sh

roll_back_cluster_steps() {
  step stored-version 120 stored_version_is_old    store_old_version
  step kube-proxy     120 kube_proxy_is_old        use_old_kube_proxy
  step upgrade-mark    60 no_upgrade_is_marked     remove_upgrade_mark
}

in_kube_system() { kubectl_admin --namespace=kube-system "$@"; }

# New masters get this version.
stored_version_is_old() {
  in_kube_system get configmap kubeadm-config --output='jsonpath={.data.ClusterConfiguration}' |
    grep --line-regexp "kubernetesVersion: v$kubernetes_version"
}

store_old_version() {
  in_kube_system get configmap kubeadm-config --output=json |
    sed "s/kubernetesVersion: v[0-9.]*/kubernetesVersion: v$kubernetes_version/" | kubectl_admin replace --filename=-
}

kube_proxy_image() {
  in_kube_system get daemonset kube-proxy --output='jsonpath={.spec.template.spec.containers[?(@.name=="kube-proxy")].image}'
}

kube_proxy_is_old() {
  if runs_kube_proxy; then [[ $(kube_proxy_image) == *":v$kubernetes_version" ]] || die 'kube-proxy has another version'; fi
}

use_old_kube_proxy() {
  local image
  image=$(kube_proxy_image) image=${image%@*}
  in_kube_system set image daemonset/kube-proxy "kube-proxy=${image%:*}:v$kubernetes_version"
}

no_upgrade_is_marked() {
  local mark
  mark=$(etcd_client "$etcd_endpoint" get /hakube/upgrading)
  [ -z "$mark" ] || die 'an upgrade of the control plane was interrupted'
}

remove_upgrade_mark() { etcd_client "$etcd_endpoint" del /hakube/upgrading; }
