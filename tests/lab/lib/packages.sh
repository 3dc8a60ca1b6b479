# shellcheck shell=bash
# The packages that the site serves to apt, with the same paths as upstream

# kubernetes_packages VERSION PROGRAMS: builds kubernetes/core:/stable:/vMINOR/deb/ from the programs in
# the directory PROGRAMS
kubernetes_packages() {
  local tree=$work program to=$site/kubernetes/core:/stable:/v${1%.*}/deb
  rm -rf "$tree"/{kubectl,kubeadm,kubelet,kubernetes-cni}
  for program in kubectl kubeadm kubelet; do install -D --mode=755 "$2/$program" "$tree/$program/usr/bin/$program"; done
  install -D --mode=644 "$lab/files/kubelet.service" "$tree/kubelet/usr/lib/systemd/system/kubelet.service"
  install -D --mode=644 "$lab/files/10-kubeadm.conf" "$tree/kubeadm/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf"
  mkdir -p "$tree"/kubelet/{etc/default,etc/kubernetes/manifests,var/lib/kubelet} "$tree/kubernetes-cni/opt/cni/bin"
  echo KUBELET_EXTRA_ARGS= >"$tree/kubelet/etc/default/kubelet"
  for program in "$tools_bin"/cni-*; do install --mode=755 "$program" "$tree/kubernetes-cni/opt/cni/bin/${program##*/cni-}"; done
  rm -f "$tree/kubernetes-cni/opt/cni/bin/flannel" # it is in flannel's image

  touch "$tree"/kubelet/{etc/kubernetes/manifests,var/lib/kubelet}/.kubelet-keep
  install -D --mode=644 /dev/null "$tree/kubernetes-cni/etc/cni/net.d/.kubernetes-cni-keep"

  # The dependencies are those in cmd/krel/templates/latest of github.com/kubernetes/release.
  pack "$to/$arch" kubectl "$1-$revision" '' 'Command-line tool for Kubernetes'
  pack "$to/$arch" kubernetes-cni "$served_cni_plugins-$revision" '' 'CNI plugins'
  pack "$to/$arch" kubelet "$1-$revision" 'Depends: iptables (>= 1.4.21), kubernetes-cni (>= 1.2.0), mount, util-linux' \
    'Node agent for Kubernetes' 'systemctl daemon-reload || true; systemctl -q preset kubelet || true' 'systemctl -q disable --now kubelet || true'
  pack "$to/$arch" kubeadm "$1-$revision" "$(if needs_cri_tools "$1"; then echo 'Depends: cri-tools (>= 1.30.0)'; fi)" \
    'Sets up a Kubernetes cluster' 'systemctl daemon-reload || true'
  pack_empty "$to/$arch" cri-tools "${1%.*}.0-$revision"
  # The real lists also have the earlier patch releases.
  if [ ! -e "$to/$arch/kubelet_${1%.*}.0-${revision}_$arch.deb" ]; then
    for program in kubeadm kubectl kubelet; do pack_empty "$to/$arch" "$program" "${1%.*}.0-$revision"; done
  fi
  rm -f "$to"/{Packages*,*Release*} # of another patch release
  index_flat "$to"
  if is_abandoned "$1"; then abandon "$to"; fi
}

needs_cri_tools() { [[ $1 == 1.31.* ]]; }

# expired_packages: builds expired/, in which no repository has a valid key
expired_packages() {
  local to=$site/expired/core:/stable:/v${kubernetes%.*}
  mkdir -p "$to"
  cp --archive --link "$site/kubernetes/core:/stable:/v${kubernetes%.*}"/{deb,rpm} "$to/"
  abandon "$to/deb"
  cp --remove-destination "$expired_key" "$to/rpm/repodata/repomd.xml.key"
}

# extended_packages: builds extended/, in which each repository has the valid key
extended_packages() {
  local key
  cp --archive --link "$site/kubernetes" "$site/extended"
  for key in "$site"/extended/core:/stable:/*/deb/Release.key; do
    rm "$key" # a hard link
    public_key "$kubernetes_signer" >"$key"
  done
}

# containerd_packages: builds docker/linux/DISTRIBUTION/
containerd_packages() {
  local to=$site/docker/linux/$distribution version
  local pool=$to/dists/$release/pool/stable/$arch system=$distribution.$release_number~$release
  each_containerd containerd_package
  for version in $other_containerd; do pack_empty "$pool" containerd.io "$version~$system"; done
  index_suite "$to" stable Docker "$docker_signer"
  public_key "$docker_signer" >"$to/gpg"
}

# each_containerd FUNCTION: puts the files of each version into $work/containerd.io, and calls FUNCTION VERSION-REVISION
each_containerd() {
  containerd_tree "$bin"
  "$1" "$containerd-1"
  has_newer_containerd || return 0
  containerd_tree "$bin/containerd-$newer_containerd"
  "$1" "$newer_containerd-$newer_containerd_revision"
}

containerd_tree() { # PROGRAMS
  local tree=$work/containerd.io
  install -D --mode=755 --target-directory="$tree/usr/bin" "$1"/{containerd,containerd-shim-runc-v2,ctr} "$tools_bin/runc"
  install -D --mode=644 "$lab/files/containerd.toml" "$tree/etc/containerd/config.toml"
  install -D --mode=644 "$lab/files/containerd.service" "$tree/usr/lib/systemd/system/containerd.service"
}

containerd_package() { # VERSION-REVISION
  pack "$pool" containerd.io "$1~$system" 'Depends: libc6, libseccomp2 (>= 2.5.0)
Provides: containerd, runc
Replaces: containerd, runc
Conflicts: containerd, runc' 'Container runtime' \
    'systemctl daemon-reload || true; systemctl -q enable containerd || true; systemctl restart containerd || true' 'systemctl stop containerd || true'
}

# distribution_packages: builds DISTRIBUTION/ from a few of the distribution's own packages, signed with
# the site's key
distribution_packages() {
  local package to=$site/$distribution
  mkdir -p "$to/dists/$release/pool"
  for package in "$cache"/debs/*.deb; do
    package=${package##*/}
    # apt puts the epoch into the file name as 1%3a, which would have to be escaped in a URL.
    cp "$cache/debs/$package" "$to/dists/$release/pool/${package/_[0-9]%3a/_}"
  done
  index_suite "$to" main "${distribution^}" "$signer"
  quiet_gpg --export "=$signer" >"$to/archive-key.gpg"
}

# etcd_release VERSION PROGRAMS: builds etcd/vVERSION/
etcd_release() {
  local release=etcd-v$1-linux-$arch to=$site/etcd/v$1
  mkdir -p "$to" "$work/$release"
  cp "$2"/{etcd,etcdctl,etcdutl} "$work/$release/"
  echo "etcd v$1" >"$work/$release/README.md"
  archive "$work" "$release" >"$to/$release.tar.gz"
  (cd "$to" && sha256sum "$release.tar.gz" >SHA256SUMS)
}

# flannel_manifests: copies upstream's manifests to flannel/vVERSION/
flannel_manifests() {
  local source version
  for version in "$flannel" "$older_flannel"; do
    source=$(module_source "github.com/flannel-io/flannel@v$version")
    install -D --mode=644 "$source/Documentation/kube-flannel.yml" "$site/flannel/v$version/kube-flannel.yml"
  done
}
