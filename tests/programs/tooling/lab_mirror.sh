#!/usr/bin/env bash
# lab_mirror.sh LAB CACHE AUDIENCE: puts the lab's mirror together from empty parts, and prints the name of each
# function that would build packages.
# shellcheck disable=SC2034,SC2317,SC2329 # the lab's scripts use these variables and functions
set -euo pipefail
lab=$1 cache=$2
mirror=$cache/mirror base=$cache/base bin=$cache/bin kubernetes_bin=$cache/bin
earlier_patch=0 kubernetes=1.0.0 coredns_tag=1.0.0 pause=1.0 etcd=3.0.0 distribution=debian
echo debian >"$base.recipe"
# shellcheck source=/dev/null
. "$lab/lib/needs.sh"
# shellcheck source=/dev/null
. "$lab/lib/mirror.sh"
audience=$3

kubernetes_packages() { echo kubernetes_packages; }
kubernetes_rpms() { echo kubernetes_rpms; }
expired_packages() { echo expired_packages; }
extended_packages() { echo extended_packages; }
containerd_packages() { echo containerd_packages; }
containerd_rpms() { echo containerd_rpms; }
distribution_packages() { echo distribution_packages; }
rocky_packages() { echo rocky_packages && mkdir "${site:?}/rocky"; }

has_cilium() { false; }
has_conformance_tests() { false; }
say() { :; }
gpgconf() { :; }
make_signing_keys() { :; }
etcd_release() { :; }
flannel_manifests() { :; }
with_registry() { :; }

make_mirror
