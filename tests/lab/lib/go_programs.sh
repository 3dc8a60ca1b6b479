# shellcheck shell=bash
# Compiles the programs of a cluster from Go modules. Each one is built once, into $bin.

export GOFLAGS='-mod=mod -buildvcs=false' GOTOOLCHAIN=local GOWORK=off
export CGO_ENABLED=0 # except for the programs below that set it to 1

cni_packages=(main/{bridge,loopback,ptp,host-device} ipam/{host-local,static} meta/{portmap,bandwidth,firewall,tuning})

# each_program FUNCTION [K8S-VERSION...]: calls FUNCTION NAME MODULE@VERSION PACKAGE LDFLAGS
# [GO-BUILD-ARG...] for every program. The NAME of a program from another release than the default is VERSION/NAME.
each_program() {
  local do=$1 version module
  is_prebuilt || downloadable_programs "$do"
  etcd_programs "$do" '' "$etcd"
  "$do" coredns "github.com/coredns/coredns@v$coredns" . ''
  for version in "${@:2}"; do
    is_from_conda "$version" || kubernetes_release "$do" "$version/" "$version"
  done
  if [ "$aim" = programs ] || [ $# -gt 1 ]; then etcd_programs "$do" "etcd-$older_etcd/" "$older_etcd"; fi
  if [ $# -gt 1 ]; then etcd_programs "$do" "etcd-$newer_etcd/" "$newer_etcd"; fi
  containerd_programs "$do" '' "$containerd"
  for version in "${@:2}"; do
    if is_from_conda "$version"; then continue; fi
    containerd_programs "$do" "containerd-$newer_containerd/" "$newer_containerd"
    break
  done
  cni_plugin "$do" meta/flannel
  module=github.com/flannel-io/flannel
  CGO_ENABLED=1 "$do" flanneld $module@v$flannel . "-X $module/pkg/version.Version=v$flannel -extldflags -static"
  "$do" flannel-install-conf $module@v$flannel ./cmd/install_conf ''
  case $aim in
    programs) "$do" versitygw github.com/versity/versitygw@v$versitygw ./cmd/versitygw '' ;; # an S3 server, which only tests need
    conformance) conformance_programs "$do" ;;
    cilium) cilium_programs "$do" ;;
    scale) "$do" kubemark "k8s.io/kubernetes@v$kubernetes" ./cmd/kubemark "$(version_flags "$kubernetes")" ;;
  esac
}

# downloadable_programs FUNCTION: the programs that a prebuilt site does not compile
downloadable_programs() {
  local package
  kubernetes_release "$1" '' "$kubernetes"
  CGO_ENABLED=1 "$1" runc github.com/opencontainers/runc@v$runc . "-X main.version=$runc" -tags 'seccomp urfave_cli_no_docs'
  for package in "${cni_packages[@]}"; do cni_plugin "$1" "$package"; done
  "$1" crane github.com/google/go-containerregistry@v$crane ./cmd/crane ''
}

# cni_plugin FUNCTION KIND/NAME
cni_plugin() {
  local module=github.com/containernetworking/plugins
  "$1" "cni-${2#*/}" $module@v$cni_plugins "./plugins/$2" "-X $module/pkg/utils/buildversion.BuildVersion=v$cni_plugins"
}

# conformance_programs FUNCTION: Kubernetes' own tests, and the programs in their images
conformance_programs() {
  local module=k8s.io/kubernetes@v$kubernetes
  "$1" e2e.test "$module" ./test/e2e "$(version_flags "$kubernetes")"
  "$1" ginkgo "$module" github.com/onsi/ginkgo/v2/ginkgo ''
  "$1" agnhost "$module" ./test/images/agnhost ''
  "$1" nonewprivs "$module" ./test/images/nonewprivs ''
  "$1" sample-apiserver "$module" k8s.io/sample-apiserver ''
}

# kubernetes_release FUNCTION DIRECTORY/ VERSION
kubernetes_release() {
  local program flags version=$3
  flags=$(version_flags "$3")
  if [ "$3" = "${candidate%-*}" ]; then version=$candidate; fi
  for program in $kubernetes_programs; do
    "$1" "$2$program" "k8s.io/kubernetes@v$version" "./cmd/$program" "$flags"
  done
}

# etcd_programs FUNCTION DIRECTORY/ VERSION
etcd_programs() {
  "$1" "$2etcd" "go.etcd.io/etcd/server/v3@v$3" . ''
  "$1" "$2etcdctl" "go.etcd.io/etcd/etcdctl/v3@v$3" . ''
  "$1" "$2etcdutl" "go.etcd.io/etcd/etcdutl/v3@v$3" . ''
}

# containerd_programs FUNCTION DIRECTORY/ VERSION
containerd_programs() {
  local program module=github.com/containerd/containerd/v2
  for program in containerd containerd-shim-runc-v2 ctr; do
    "$1" "$2$program" "$module@v$3" ./cmd/$program "-X $module/version.Version=v$3 -X $module/version.Revision=unknown"
  done
}

# version_flags KUBERNETES: Kubernetes' own build sets these too. kubeadm compares them, so they are required.
version_flags() {
  local minor=${1#*.} flags
  flags=" gitVersion=v$1 gitMajor=1 gitMinor=${minor%%.*} gitTreeState=clean gitCommit=unknown buildDate=1970-01-01T00:00:00Z"
  echo "${flags// / -X k8s.io/component-base/version.}"
}

# is_built NAME MODULE@VERSION: a program that was built from another version does not count
is_built() { [ -x "$bin/$1" ] && [ "$(cat "$bin/.modules/${1//\//-}" 2>/dev/null)" = "$2" ]; }

count_missing() { is_built "$1" "$2" || missing=$((missing + 1)); }

# build_program NAME MODULE@VERSION PACKAGE LDFLAGS [GO-BUILD-ARG...]
build_program() {
  local target=$bin/$1 log=$sources/${1//\//-}.log source start=$SECONDS build=(build)
  ! is_built "$1" "$2" || return 0
  mkdir -p "${target%/*}" "$bin/.modules" "$sources"
  say "$(printf '  [%2d/%d] %s' $((built + 1)) "$missing" "$1")"
  source=$(module_source "$2")
  if [ "${1##*.}" = test ]; then build=(test -c -vet=off); fi
  (cd "$source" && go "${build[@]}" -v -trimpath -ldflags "-s -w $4" "${@:5}" -o "$target.new" "$3") 2>&1 |
    tee "$log" | show_progress || {
    tail -20 "$log" >&2
    die "building $1 failed: $log"
  }
  mv "$target.new" "$target"
  echo "$2" >"$bin/.modules/${1//\//-}"
  built=$((built + 1))
  say "          built in $((SECONDS - start)) s"
}

# show_progress: reads the output of `go build -v`, and says every 15 seconds how far it is
show_progress() {
  local line modules=0 packages=0 shown=$SECONDS
  while read -r line; do
    case $line in
      'go: downloading '*) modules=$((modules + 1)) ;;
      *) packages=$((packages + 1)) ;;
    esac
    if [ $((SECONDS - shown)) -ge 15 ]; then
      say "          $modules modules downloaded, $packages packages compiled"
      shown=$SECONDS
    fi
  done
}

# build_programs [K8S-VERSION...]: builds the missing programs
build_programs() {
  local missing=0 built=0 start=$SECONDS version
  for version; do
    if is_from_conda "$version"; then fetch_kubernetes "$version"; fi
  done
  each_program count_missing "$@"
  [ $missing -gt 0 ] || return 0
  say "building $missing programs from source"
  each_program build_program "$@"
  say "$missing programs built in $((SECONDS - start)) s"
}
