# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Giving a program of the control plane a new pod. The kubelet runs one pod for each manifest in this directory.

use operations/parts/containers_of.sh

readonly manifests=/etc/kubernetes/manifests old_manifests=/var/lib/hakube/manifests

# The kubelet reads every file in the directory of the manifests, so a new one has to be complete.
put_manifest() { # FILE PROGRAM [INSTALL-OPTION]
  install --mode=0600 "${@:3}" "$1" "/etc/kubernetes/hakube-$2"
  mv "/etc/kubernetes/hakube-$2" "$manifests/$2.yaml"
}

# The kubelet starts the new pod only if the old one is gone, and checks that only every 10 to 15 seconds. An API server
# stops too slowly for the first check. So its pod is removed first.
stop_and_put_manifest() { remove_pod "$2" "$old_manifests/$2.yaml" put_manifest "$1" "$2"; } # FILE PROGRAM

# The manifest stays the same, also in its time, which shows whether the program has started with it.
recreate_pod() { # PROGRAM
  local copy=$old_manifests/$1.copy
  install -D --mode=0600 --preserve-timestamps "$manifests/$1.yaml" "$copy"
  remove_pod "$1" "$copy" put_manifest "$copy" "$1" --preserve-timestamps
}

# remove_pod PROGRAM SAVED-MANIFEST COMMAND...: takes the manifest away until the kubelet has removed the pod. Then the
# command must put one back. It also runs if the script is stopped. After a power cut, systemd puts the saved one back.
remove_pod() (
  program=$1 put_back=/etc/tmpfiles.d/hakube-$1.conf put=("${@:3}")
  install -D --mode=0644 <(echo "C $manifests/$program.yaml - - - - $2") "$put_back"
  sync "$put_back" "$2"
  trap '"${put[@]}" && sync "$manifests/$program.yaml" && rm "$put_back"' EXIT
  rm "$manifests/$program.yaml"
  if needs=none last_pause=0.2 wait_for 40 "$program to stop" has_no_process "$program"; then
    remove_containers "$program" || true # if they stay, the program only starts later
  fi
  needs=none last_pause=0.2 wait_for 5 'the kubelet to remove its pod' has_no_pod "$program" || true
  # The kubelet can delete the directory of the pod half a second before it has finished. A new pod would miss its check.
  sleep 1
)

# The kubelet can keep the stopped container of a removed pod for a minute. If the same manifest returns in that time,
# it takes that container for a crash of the new pod, and delays the start.
remove_containers() { # PROGRAM
  local id
  for id in $(containers_of "$1"); do remove_container "$id"; done
}

# Does the same as `crictl rm`, which nodes do not have. After `ctr containers delete`, containerd would still report the
# container to the kubelet. The request is gRPC: a message of 66 bytes (0x42), whose field 1 (0x0a) has 64 bytes (0x40).
remove_container() { # ID
  printf '\x00\x00\x00\x00\x42\x0a\x40%s' "$1" |
    curl --silent --show-error --max-time 10 --output /dev/null --noproxy '*' --http2-prior-knowledge \
      --unix-socket /run/containerd/containerd.sock --header 'Content-Type: application/grpc' --data-binary @- \
      http://localhost/runtime.v1.RuntimeService/RemoveContainer
}

has_no_process() { ! host_process "$1"; } # PROGRAM

has_no_pod() { ! compgen -G "/var/lib/kubelet/pods/*/containers/$1"; } # PROGRAM
