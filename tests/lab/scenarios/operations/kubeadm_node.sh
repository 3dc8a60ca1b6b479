# shellcheck shell=bash
# Makes a node of a cluster with kubeadm, as its documentation says, and without hakube.
# The lab's servers are at GATEWAY. All other settings come as arguments.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive
readonly token=abcdef.0123456789abcdef
certificate_key=$(printf '%064d' 0)
readonly certificate_key

# prepare KUBERNETES CONTAINERD
prepare() {
  local mirror=http://$GATEWAY:8000 repository ID VERSION_CODENAME
  repository=$mirror/kubernetes/core:/stable:/v${1%.*}/deb
  # shellcheck source=/dev/null # sets ID and VERSION_CODENAME
  . /etc/os-release
  sysctl --quiet --write net.ipv4.ip_forward=1
  swapoff --all
  mkdir -p /etc/apt/keyrings
  curl --fail --silent --location --output /etc/apt/keyrings/kubernetes.asc "$repository/Release.key"
  curl --fail --silent --location --output /etc/apt/keyrings/docker.asc "$mirror/docker/linux/$ID/gpg"
  echo "deb [signed-by=/etc/apt/keyrings/kubernetes.asc] $repository/ /" >/etc/apt/sources.list.d/kubernetes.list
  echo "deb [signed-by=/etc/apt/keyrings/docker.asc] $mirror/docker/linux/$ID $VERSION_CODENAME stable" >/etc/apt/sources.list.d/docker.list
  apt-get --quiet update
  apt-get --quiet --yes install --no-install-recommends "containerd.io=$2-*" "kubelet=$1-*" "kubeadm=$1-*" "kubectl=$1-*"
  configure_containerd
}

configure_containerd() {
  local registry
  for registry in registry.k8s.io ghcr.io; do
    mkdir -p "/etc/containerd/certs.d/$registry"
    echo "server = 'http://$GATEWAY:5000'" >"/etc/containerd/certs.d/$registry/hosts.toml"
  done
  cat >/etc/containerd/config.toml <<'END'
version = 3
[plugins.'io.containerd.cri.v1.images'.registry]
config_path = '/etc/containerd/certs.d'
[plugins.'io.containerd.transfer.v1.local']
config_path = '/etc/containerd/certs.d'
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
runtime_type = 'io.containerd.runc.v2'
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
SystemdCgroup = true
END
  systemctl restart containerd
}

# registration NAME ADDRESS
registration() {
  cat <<END
nodeRegistration:
  name: $1
  kubeletExtraArgs: [{ name: node-ip, value: $2 }]
  ignorePreflightErrors: [SystemVerification]
END
}

# init NAME ADDRESS ENDPOINT KUBERNETES ETCD [ADVERTISED-ADDRESS API-SERVER ETCD-ARGUMENTS]: the last two are JSON
init() {
  local api_server='{ certSANs: [api.example.com], extraArgs: [{ name: event-ttl, value: 2h }] }'
  cat >/run/kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
bootstrapTokens: [{ token: $token }]
certificateKey: "$certificate_key"
localAPIEndpoint: { advertiseAddress: ${6:-$2} }
$(registration "$1" "$2")
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v$4
controlPlaneEndpoint: "$3"
networking: { podSubnet: 10.244.0.0/16 }
etcd: { local: { imageTag: $5, extraArgs: ${8:-[]} } }
apiServer: ${7:-$api_server}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
failCgroupV1: false
maxPods: 105
evictionHard: { memory.available: 100Mi, nodefs.available: 1Gi, imagefs.available: 1Gi }
END
  kubeadm init --config=/run/kubeadm.yaml --upload-certs
}

# join NAME ADDRESS ENDPOINT [master]
join() {
  local control_plane=''
  if [ "${4:-}" = master ]; then
    control_plane="controlPlane: { localAPIEndpoint: { advertiseAddress: $2 }, certificateKey: '$certificate_key' }"
  fi
  cat >/run/kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
discovery: { bootstrapToken: { token: $token, apiServerEndpoint: $3, unsafeSkipCAVerification: true } }
$control_plane
$(registration "$1" "$2")
END
  kubeadm join --config=/run/kubeadm.yaml
}

"$@"
