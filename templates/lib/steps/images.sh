# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# images: pulls the pause image first, because it is small and shows that the registry or mirror answers.
# The others are pulled in the background during the next steps.

pause_image_is_present() {
  # containerd protects only this image from garbage collection, so only this one is checked.
  ctr --namespace k8s.io images ls --quiet | grep --fixed-strings --line-regexp "$pause_image"
}

pull_images() {
  retry_for 120 pull_image "$pause_image"
  pull_in_background >/dev/null 2>&1 &
  disown
}

# Errors here do not matter: the kubelet or kubeadm pulls the image again and reports the reason.
pull_in_background() {
  local image
  for image in "${master_images[@]}" "${other_images[@]}" "${network_images[@]}"; do pull_image "$image" || true; done
}

# Without --skip-metadata, ctr wants the manifests of all platforms. A pack lacks them, and Docker Hub counts each one.
pull_image() {
  "${through_proxy[@]}" ctr --namespace k8s.io images pull --skip-metadata --hosts-dir /etc/containerd/certs.d "$1"
}
