# shellcheck shell=bash
# The requests `adoption` and `keys`: a cluster that kubeadm created, for `hakube adopt`.

kubeadm_etcd_version() {
  local pki=/etc/kubernetes/pki/etcd
  curl --fail --silent --max-time 5 --noproxy '*' --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key \
    https://127.0.0.1:2379/version
}

# etcdctl is not installed yet, so this reads the list that the member gives to other members.
kubeadm_etcd_members() {
  local pki=/etc/kubernetes/pki/etcd url
  url=$(sed -n 's/^ *- --initial-advertise-peer-urls=//p' /etc/kubernetes/manifests/etcd.yaml) || return
  curl --fail --silent --http1.1 --max-time 5 --noproxy '*' --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key \
    "$url/members"
}

# The kubelet reads every file that is not hidden, whatever its suffix.
static_pods() {
  local file
  for file in /etc/kubernetes/manifests/*; do
    if [ -f "$file" ]; then printf '\036%s\n' "${file##*/}" && cat "$file"; fi
  done
}

kubelet_command() { cat "/proc/$(systemctl show --property=MainPID --value kubelet)/cmdline"; }

containerd_settings_with() { base64 --decode <<<"$1" | containerd --config /dev/stdin config migrate; } # BASE64

existing_directory() { test -d "$(base64 --decode <<<"$1")" && echo yes; } # BASE64

# CONFIG is hakube's configuration of containerd, and PATCHES a directory. Both are in base64.
adoption() { # [CONFIG [PATCHES]]
  # shellcheck disable=SC2016 # dpkg-query's own variable
  answer etcd cat /etc/kubernetes/manifests/etcd.yaml -- etcdVersion kubeadm_etcd_version \
    -- etcdMembers kubeadm_etcd_members -- etcdDropIns grep --no-filename '' /etc/systemd/system/etcd.service.d/*.conf \
    -- apiNames openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName \
    -- staticPods static_pods -- patches existing_directory "${2:-}" \
    -- kubelet cat /var/lib/kubelet/config.yaml -- kubeletCommand kubelet_command \
    -- kubectlVersion dpkg-query --show --showformat='${Version}' kubectl \
    -- containerd containerd config migrate -- containerdAfter containerd_settings_with "${1:-}" \
    -- containerdDefaults containerd config default \
    -- dnsReplicas kubectl_admin --namespace=kube-system get deployment coredns --output='jsonpath={.spec.replicas}' \
    -- masters kubectl_admin get nodes --selector=node-role.kubernetes.io/control-plane --output=name \
    -- workloads kubectl_admin get daemonsets,deployments --all-namespaces \
    --output='jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}{"\n"}{end}'
}

keys() {
  local pki=/etc/kubernetes/pki
  answer kubernetesCA cat $pki/ca.crt -- kubernetesCAKey cat $pki/ca.key \
    -- etcdCA cat $pki/etcd/ca.crt -- etcdCAKey cat $pki/etcd/ca.key \
    -- frontProxyCA cat $pki/front-proxy-ca.crt -- frontProxyCAKey cat $pki/front-proxy-ca.key \
    -- serviceAccountKey cat $pki/sa.key
}
