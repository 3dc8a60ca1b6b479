# shellcheck shell=bash disable=SC2034 # what is set here is used by those who source it
# What is built, in which versions, and where it is stored

# These are hakube's defaults for a site with mirrors, and a test compares them. runc is the one in Docker's package.
kubernetes=1.37.3 coredns=1.14.6 etcd=3.6.14 pause=3.10.2
containerd=2.3.6 runc=1.5.1 cni_plugins=1.9.1
flannel=0.28.11 flannel_cni_tag=v1.10.0-flannel1 flannel_cni_source=0.9.1
# What the first release of hakube installs. Its images have the current programs.
older_flannel=0.28.10 older_flannel_cni_tag=v1.9.1-flannel3
crane=0.22.1
# An S3 server, which tests start.
versitygw=1.8.0
# Another pod network, which only its own test needs, and Helm to render its chart.
cilium=1.20.2 helm=4.3.2
# The other Kubernetes releases: [KUBERNETES]='COREDNS PAUSE', the tags that their kubeadm asks for.
declare -A other_releases=(
  [1.31.4]='1.11.3 3.10' [1.32.3]='1.11.3 3.10' [1.33.4]='1.12.0 3.10' [1.34.3]='1.12.1 3.10.1'
  [1.35.12]='1.13.1 3.10.1' [1.36.8]='1.14.2 3.10.2' [1.38.0]='1.15.0 3.10.2'
)
# This release is not published as a Go module, so it is built from its last release candidate. Its programs call
# themselves by the number of the release, because hakube installs no others.
candidate=1.38.0-rc.0
conda_releases='1.31.4 1.32.3 1.33.4 1.34.3'
# conda-forge also has this earlier patch of its newest release. Only the test of a rollback needs it, and only for apt.
earlier_patch=1.34.0
other_releases[$earlier_patch]=${other_releases[${conda_releases##* }]}
# The client for conda-forge, and what a prebuilt site takes from there besides Kubernetes.
rattler=0.30.2 conda_cni_plugins=1.3.0 conda_crane=0.21.6
kubernetes_programs='kubeadm kubectl kube-proxy kube-scheduler kube-apiserver kube-controller-manager kubelet'
# The default for Kubernetes 1.31 to 1.33, and what kubeadm 1.37 installs by itself.
older_etcd=3.5.33 newer_etcd=3.7.0
# The default without mirrors. CI has no time to compile it, so it comes with the first added release that is compiled too.
newer_containerd=2.4.2 newer_containerd_revision=4
# Other versions in Docker's repository, with their revisions. In the lab, these packages are empty.
other_containerd='2.3.5-1 2.4.1-1 2.4.2-1 2.4.2-2 2.4.2-3'

# Packages of the distribution that the site serves. Machines have libc6 already, but tests replace it as an update would.
site_packages='keepalived haproxy nginx chrony jq age needrestart unattended-upgrades libc6'

# The signer of the distribution's packages on the site, and the revision of its Kubernetes packages.
signer='Lab mirror <lab@example.invalid>'
revision=1.1

# The machines are those of infra-providers/nspawn, in a network without internet access.
cache=${HAKUBE_LAB_CACHE:-$HOME/.cache/hakube-lab}
# Machines with another system than the host's have their own disks and mirror, but the same programs and keys.
main_cache=$(realpath --canonicalize-missing -- "$cache")
cache+=${HAKUBE_MACHINES_SYSTEM:+/systems/${HAKUBE_MACHINES_SYSTEM//\//-}}
name=${HAKUBE_LAB_NAME:-${HAKUBE_LAB_NS:-lab}}
export HAKUBE_MACHINES_DIR=$cache
export HAKUBE_MACHINES_NAME=${name#hakube-}
export HAKUBE_MACHINES_NET=${HAKUBE_LAB_NET:-10.88.0}
export HAKUBE_MACHINES_UPLINK=no
export HAKUBE_MACHINES_SEED=$cache/seed
mkdir -p "$cache/seed"

# Reuse its settings, and its functions for processes, networks and base systems.
here=$(readlink -f "$lab/../../infra-providers/nspawn")
# shellcheck source=../../infra-providers/nspawn/lib/settings.sh
. "$here/lib/settings.sh"
die() {
  say "lab: $*"
  exit 1
}
read_settings
cache=$dir # as an absolute path without links

bin=$main_cache/bin
sources=$main_cache/src
mirror=$cache/mirror
export GNUPGHOME=$main_cache/gnupg
mirror_url=http://$gateway:8000
registry_url=http://$gateway:5000
arch=$(dpkg --print-architecture)

has_newer_containerd() { ! is_prebuilt && [ -x "$bin/containerd-$newer_containerd/ctr" ]; }

# A prebuilt site compiles only what neither conda-forge nor the distribution has in a version that hakube supports.
# It serves other versions than the tests need, so it has a mirror of its own.
is_prebuilt() { [ "${HAKUBE_LAB_PREBUILT:-}" = yes ]; }

# These directories have Kubernetes, and the tools around it: runc, crane and the CNI plugins.
kubernetes_bin=$bin tools_bin=$bin
# These versions name what the mirror serves.
coredns_tag=$coredns served_cni_plugins=$cni_plugins
if is_prebuilt; then
  kubernetes=${conda_releases##* }
  read -r coredns_tag pause <<<"${other_releases[$kubernetes]}"
  served_cni_plugins=$conda_cni_plugins
  kubernetes_bin=$cache/prebuilt/$kubernetes-$conda_cni_plugins-$conda_crane
  tools_bin=$kubernetes_bin
  mirror=$cache/prebuilt/mirror
fi
