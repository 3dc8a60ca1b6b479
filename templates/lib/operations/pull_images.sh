# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Pulls the images of the new Kubernetes version, on all nodes at the same time and before the first one is upgraded. So
# neither a drained node nor a stopped program has to wait for a download.

pull_images_steps() {
  hook new-images 3600 pull_new_images
}

# The upgrade goes on without an image, because this node may need the new settings of containerd to pull it.
pull_new_images() {
  local image present
  present=$(ctr --namespace k8s.io images ls --quiet)
  for image in "$pause_image" "${master_images[@]}" "${other_images[@]}"; do
    if grep --quiet --fixed-strings --line-regexp "$image" <<<"$present"; then continue; fi
    if is_asked_to_stop; then exit 75; fi
    echo "pulling $image"
    if pull_image "$image" >/dev/null; then
      note_change
    else
      echo "warning: $image could not be pulled in advance; the upgrade tries again" >&2
      return 0
    fi
  done
}
