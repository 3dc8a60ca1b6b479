# shellcheck shell=bash
# A containerd in the working directory, and the two ways in which a node pulls images. The mirrors are in hosts/.
# Load it in a mount and a process namespace of your own.

through_proxy=()
# shellcheck source=../../../templates/lib/steps/images.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../../templates/lib/steps/images.sh"

# start_containerd true|false: whether the kubelet's pulls avoid the transfer service, as with containerd 2.0
start_containerd() {
  cat >containerd.toml <<END
version = 3
root = "$PWD/containerd"
state = "$PWD/state"
imports = ["$PWD/conf.d/*.toml"]
disabled_plugins = ["io.containerd.nri.v1.nri", "io.containerd.internal.v1.opt"]
grpc.address = "$PWD/containerd.sock"
[plugins."io.containerd.cri.v1.images"]
snapshotter = "native"
use_local_image_pull = $1
registry.config_path = "$PWD/hosts"
[plugins."io.containerd.cri.v1.runtime".cni]
conf_dir = "$PWD/cni"
[[plugins."io.containerd.transfer.v1.local".unpack_config]]
platform = "linux/amd64"
snapshotter = "native"
END
  mount -t tmpfs tmpfs /run
  containerd --config containerd.toml 2>containerd.log &
  containerd_pid=$!
  until [ -S containerd.sock ]; do kill -0 $containerd_pid && sleep 0.1 || exit; done
}

stop_containerd() {
  kill "$containerd_pid"
  wait "$containerd_pid"
  rm -f containerd.sock
}

# The boot script's pull_image calls this too.
ctr() {
  local options=()
  if [[ $* == *' pull '* ]]; then options=(--snapshotter native --hosts-dir "$PWD/hosts"); fi
  command ctr --address "$PWD/containerd.sock" "${@:1:$#-1}" "${options[@]}" "${!#}"
}

# Sends the kubelet's request. It has one message with one text, each with its length in one byte.
pull_as_kubelet() { # IMAGE
  local size=${#1}
  ((size < 126)) || return
  printf "\\0\\0\\0\\0%b\\n%b\\n%b%s" "$(byte $((size + 4)))" "$(byte $((size + 2)))" "$(byte "$size")" "$1" |
    curl --silent --show-error --noproxy '*' --http2-prior-knowledge --unix-socket containerd.sock \
      --header 'content-type: application/grpc' --header 'te: trailers' --data-binary @- \
      --dump-header headers --output answer http://localhost/runtime.v1.ImageService/PullImage || true
  # The answer has the ID of the image.
  grep --quiet --text 'sha256:' answer && rm answer && return
  cat headers >&2
  return 1
}

byte() { printf '\\x%02x' "$1"; }

# pull_each FUNCTION IMAGE…: pulls each image into an empty store, and prints how many there were
pull_each() {
  local image names
  for image in "${@:2}"; do
    "$1" "$image" >/dev/null
    mapfile -t names < <(ctr --namespace k8s.io images list --quiet)
    ctr --namespace k8s.io images remove --sync "${names[@]}" >/dev/null
  done
  echo "$1 $(($# - 1))"
}
