# shellcheck shell=bash
# The packages that the site serves to dnf, with the same paths as upstream. They contain the same programs as those
# for apt.

# Packages of Rocky Linux 9: those of a minimal system, and others that nodes install. They are empty, because the
# machines are Debian systems with these programs.
rocky_minimal='ca-certificates curl gnupg2 iproute libseccomp util-linux'
rocky_others='conntrack-tools container-selinux ethtool haproxy iproute-tc keepalived nftables openssl python3-dnf-plugin-versionlock socat'

rpm_arch=$(uname --machine)

# kubernetes_rpms VERSION: builds kubernetes/core:/stable:/vMINOR/rpm/ from what kubernetes_packages has packed
kubernetes_rpms() {
  local to=$site/kubernetes/core:/stable:/v${1%.*}/rpm release=150500.1.1
  rm -rf "$work/cri-tools"
  mv "$work/kubelet/etc/default" "$work/kubelet/etc/sysconfig"
  sed --in-place s,/etc/default/,/etc/sysconfig/, "$work/kubeadm/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf"
  pack_rpm "$to/$rpm_arch" kubectl "$1-$release" '' 'Command-line tool for Kubernetes'
  pack_rpm "$to/$rpm_arch" kubernetes-cni "$cni_plugins-$release" '' 'CNI plugins'
  pack_rpm "$to/$rpm_arch" cri-tools "${1%.*}.0-$release" '' 'An empty package, because nodes do not use crictl'
  pack_rpm "$to/$rpm_arch" kubelet "$1-$release" 'Requires: iptables >= 1.4.21, kubernetes-cni >= 1.2.0, util-linux' \
    'Node agent for Kubernetes'
  pack_rpm "$to/$rpm_arch" kubeadm "$1-$release" 'Requires: kubelet >= 1.19.0, kubectl >= 1.19.0, kubernetes-cni >= 1.2.0, cri-tools >= 1.28.0' \
    'Sets up a Kubernetes cluster'
  index_rpms "$to"
}

# containerd_rpms: builds docker/linux/rhel/ from what containerd_packages has packed
containerd_rpms() {
  local to=$site/docker/linux/rhel
  pack_rpm "$to/9/$rpm_arch/stable/Packages" containerd.io "$containerd-1.el9" "Requires: container-selinux >= 2:2.74, libseccomp
Provides: containerd, runc
Obsoletes: containerd, runc
Conflicts: containerd, runc" 'Container runtime'
  index_rpms "$to/9/$rpm_arch/stable"
  gpg --batch --armor --export >"$to/gpg"
}

# rocky_packages: builds rocky/9/, the distribution's own repository
rocky_packages() {
  local package to=$site/rocky/9 summary='An empty package, because the machine has these programs'
  for package in $rocky_minimal $rocky_others; do
    rm -rf "${work:?}/$package"
    pack_rpm "$to" "$package" 9.6-1.el9 'Epoch: 2' "$summary"
  done
  pack_rpm "$to" bash 5.1.8-9.el9 'Provides: /bin/sh' "$summary"
  pack_rpm "$to" iptables-nft 1.8.10-1.el9 'Provides: iptables = 1.8.10' "$summary"
  pack_rpm "$to" rocky-release 9.6-1.el9 'Provides: system-release = 9.6, system-release(releasever) = 9' 'Release of the system'
  index_rpms "$to"
}
