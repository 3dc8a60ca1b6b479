# shellcheck shell=bash
# What machines and cluster definitions need to know about the site

# make_seed: creates the files for every new disk: the site's host names, and its mirror as the only apt
# source
make_seed() {
  local seed=$cache/seed key=/usr/share/keyrings/site-archive.gpg
  rm -rf "$seed"
  mkdir -p "$seed"/etc/apt/sources.list.d
  echo "$gateway mirror.lab registry.lab" >"$seed/etc/hosts"
  # The base system may have sources in both places that cannot be reached from here.
  : >"$seed/etc/apt/sources.list"
  read_release
  if [ -f "$mirror/$distribution/archive-key.gpg" ]; then
    install -D --mode=644 "$mirror/$distribution/archive-key.gpg" "$seed$key"
    printf '%s\n' 'Types: deb' "URIs: $mirror_url/$distribution" "Suites: $release" 'Components: main' "Signed-By: $key"
  fi >"$seed/etc/apt/sources.list.d/$distribution.sources"
}

# make_dnf_seed: creates the files for every new disk of a machine with dnf
make_dnf_seed() {
  local seed=$cache/dnf-system
  [ -d "$seed" ] || die 'there are no machines with dnf yet: run lab build'
  export HAKUBE_MACHINES_SEED=$seed
  echo "$gateway mirror.lab registry.lab" >"$seed/etc/hosts"
  printf '%s\n' '[baseos]' "name=Rocky Linux \$releasever - BaseOS" "baseurl=$mirror_url/rocky/\$releasever/" gpgcheck=1 \
    gpgkey=file:///etc/pki/rpm-gpg/RPM-GPG-KEY-Rocky-9 >"$seed/etc/yum.repos.d/rocky.repo"
}

# print_mirrors [ETCD-VERSION]: prints the `mirrors` of a definition, including the signing keys and etcd's checksum
print_mirrors() {
  local etcd=${1:-$etcd} kubernetes_key docker_key sum
  local archive=$mirror/etcd/v$etcd/etcd-v$etcd-linux-$arch.tar.gz
  [ -d "$mirror" ] || die 'there is no mirror yet: run lab build'
  [ -f "$archive" ] || die "the mirror has no etcd $etcd: run lab build with an older release of Kubernetes"
  require mirrors
  kubernetes_key=$(fingerprint_in <"$mirror/kubernetes/core:/stable:/v${kubernetes%.*}/deb/Release.key")
  read_release
  docker_key=$(fingerprint_in <"$mirror/docker/linux/$distribution/gpg")
  sum=$(sha256sum "$archive")
  cat <<END_OF_JSON
{
  "kubernetesPackages": { "url": "$mirror_url/kubernetes", "keyFingerprint": "$kubernetes_key" },
  "containerdPackages": { "url": "$mirror_url/docker/linux", "keyFingerprint": "$docker_key" },
  "etcdReleases": { "url": "$mirror_url/etcd", "sha256": { "$arch": "${sum%% *}" } },
  "manifests": { "flannel": "$mirror_url/flannel/v$flannel/kube-flannel.yml" },
  "images": { "registry.k8s.io": "$registry_url", "ghcr.io": "$registry_url" }
}
END_OF_JSON
}

# print_versions: prints the newest versions in the mirror, as keys of a definition
print_versions() {
  if has_newer_containerd; then local containerd=$newer_containerd; fi
  cat <<END_OF_JSON
{
  "kubernetesVersion": "$kubernetes",
  "etcdVersion": "$etcd",
  "containerdVersion": "$containerd"
}
END_OF_JSON
}
