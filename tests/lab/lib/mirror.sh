# shellcheck shell=bash
# Builds the mirror. If a version or one of these scripts has changed, it is built again, which takes half
# a minute.

# make_mirror [K8S-VERSION...]: also includes these releases
make_mirror() {
  local start=$SECONDS added_releases=("$@")
  ! is_mirror_current "$@" || return 0
  say 'building the mirror'
  work=$(mktemp --directory "$cache/mirror.work.XXXXXX")
  trap clean_up EXIT
  site=$mirror.new
  rm -rf "$site"
  mkdir -p "$site"
  make_signing_keys
  step 'Kubernetes packages' each_release kubernetes_of_release
  if is_for_tests; then
    expired_packages
    extended_packages
  fi
  step 'containerd packages' containerd_of_release
  if is_for_tests; then step 'Rocky Linux packages' rocky_packages; fi
  step "$distribution packages" distribution_packages
  step 'etcd releases' each_etcd etcd_release
  step 'flannel manifests' flannel_manifests
  if has_cilium; then step 'Cilium chart' cilium_chart; fi
  step 'images' with_registry "$site/images" all_images
  mirror_recipe "$@" >"$site/.made-of"
  # Running servers continue with the new mirror, because they look up files by path.
  if [ -e "$mirror" ]; then mv "$mirror" "$work/old"; fi
  mv "$site" "$mirror"
  say "mirror built: $(du -sh "$mirror" | cut -f1) in $((SECONDS - start)) s"
}

# make_system_mirror: the mirror for machines with another system. It has links to the files of the main one, and its
# own packages of containerd and of the distribution.
make_system_mirror() {
  work=$(mktemp --directory "$cache/mirror.work.XXXXXX")
  trap clean_up EXIT
  site=$mirror
  rm -rf "$site"
  cp --archive --link "$main_cache/mirror" "$site"
  rm -rf "$site/docker/linux/$distribution" "${site:?}/$distribution"
  step 'containerd packages' containerd_packages
  step "$distribution packages" distribution_packages
}

clean_up() {
  rm -rf "$work"
  gpgconf --kill gpg-agent # gpg started the agent and does not stop it
}

# step WORDS COMMAND...: runs the command and prints how long it took
step() {
  local start=$SECONDS
  "${@:2}"
  say "$(printf '  %-33s %4d s' "$1" $((SECONDS - start)))"
}

is_mirror_current() { cmp --silent "$mirror/.made-of" <(mirror_recipe "$@"); }

# mirror_recipe [K8S-VERSION...]: prints everything that determines the mirror's content
mirror_recipe() {
  printf '%s\n' "$*" "$(<"$base.recipe")"
  if has_conformance_tests; then echo 'with the images of the conformance tests'; fi
  if has_cilium; then echo 'with Cilium'; fi
  if ! is_for_tests; then echo 'only for the demo'; fi
  cd "$lab" && sha256sum build lib/* files/*
}

# each_release FUNCTION: calls FUNCTION KUBERNETES PROGRAMS COREDNS PAUSE for the default release and the
# added ones
each_release() {
  local version
  "$1" "$kubernetes" "$kubernetes_bin" "$coredns_tag" "$pause"
  # shellcheck disable=SC2086 # two words: CoreDNS and pause
  for version in "${added_releases[@]}"; do "$1" "$version" "$bin/$version" ${other_releases[$version]}; done
}

# each_etcd FUNCTION: calls FUNCTION VERSION PROGRAMS. Other versions than the default come with added releases.
each_etcd() {
  local version
  "$1" "$etcd" "$bin"
  [ ${#added_releases[@]} -gt 0 ] || return 0
  for version in $older_etcd $newer_etcd; do "$1" "$version" "$bin/etcd-$version"; done
}

kubernetes_of_release() {
  kubernetes_packages "$1" "$2"
  if is_for_tests && [ "$1" != "$earlier_patch" ]; then kubernetes_rpms "$1"; fi
}

containerd_of_release() {
  containerd_packages
  if is_for_tests; then containerd_rpms; fi
}

all_images() {
  common_images
  each_release release_images
  each_etcd etcd_image
  if has_conformance_tests; then conformance_images; fi
  if has_cilium; then cilium_images; fi
}
