# shellcheck shell=bash
# Builds container images from the programs. crane pushes them into the storage of a registry.

push_to=127.0.0.1:5999 # the registry that runs while images are built

# with_registry DIRECTORY COMMAND...: runs the command while a registry stores images in DIRECTORY
with_registry() {
  local registry
  mkdir -p "$1"
  printf '%s\n' 'version: 0.1' 'log: {level: error}' "storage: {filesystem: {rootdirectory: '$1'}}" \
    "http: {addr: '$push_to'}" >"$work/registry.yml"
  OTEL_TRACES_EXPORTER=none docker-registry serve "$work/registry.yml" >"$work/registry.log" 2>&1 &
  registry=$!
  # shellcheck disable=SC2064 # expand now: stop this registry
  trap "kill $registry; clean_up" EXIT
  curl --fail --silent --output /dev/null --retry 20 --retry-delay 1 --retry-connrefused "http://$push_to/v2/" ||
    die "the registry at $push_to does not answer: $(tail -n 1 "$work/registry.log")"
  "${@:2}"
  trap clean_up EXIT
  kill "$registry"
}

# archive DIRECTORY PATH: prints a compressed archive of the path. The same files always give the same bytes.
archive() { tar -C "$1" --sort=name --mtime=@0 --owner=0 --group=0 -cf - "$2" | gzip -3 --no-name; }

# layer NAME: packs $work/NAME
layer() { archive "$work/$1" . >"$work/$1.tar.gz"; }

# program_layer NAME PATH PROGRAM: builds a layer with one program
program_layer() {
  install -D --mode=755 "$3" "$work/$1/$2"
  layer "$1"
}

# image NAME:TAG ENTRYPOINT LAYER...
image() {
  local layers=("${@:3}")
  layers=("${layers[@]/#/--new_layer=$work/}")
  crane append --oci-empty-base --new_tag "$push_to/$1" "${layers[@]/%/.tar.gz}"
  crane mutate --set-platform "linux/$arch" --entrypoint "$2" --tag "$push_to/$1" ${user:+--user "$user"} \
    --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin "$push_to/$1"
}

# listed_image NAME:TAG ENTRYPOINT LAYER...: as with the real images, the tag names a list of platforms
listed_image() {
  image "$@"
  crane index append --manifest "$push_to/$1" --tag "$push_to/$1"
}

crane() { "$tools_bin/crane" "$@" --insecure >"$work/crane.log" 2>&1 || die "crane $*: $(<"$work/crane.log")"; }

# common_images: builds the images that all releases share
common_images() {
  local tag
  # This is C23. The demo also runs with the GCC of Debian 12, which knows that standard only by the name of its draft.
  gcc -std=gnu2x -DVERSION="\"$pause\"" -Os -static -s -o "$work/pause-program" "$lab/files/pause.c"
  program_layer pause pause "$work/pause-program"
  program_layer coredns coredns "$bin/coredns"
  network_tools "$work/network-tools"
  layer network-tools
  install -D --mode=755 "$bin/flannel-install-conf" "$work/flannel/opt/bin/install-conf"
  program_layer flannel opt/bin/flanneld "$bin/flanneld"
  for tag in "v$flannel" "v$older_flannel"; do listed_image "flannel-io/flannel:$tag" /opt/bin/flanneld network-tools flannel; done
  program_layer flannel-cni flannel "$bin/cni-flannel"
  for tag in "$flannel_cni_tag" "$older_flannel_cni_tag"; do
    listed_image "flannel-io/flannel-cni-plugin:$tag" /bin/sh network-tools flannel-cni
  done
}

# release_images KUBERNETES PROGRAMS COREDNS PAUSE: all tags of CoreDNS and pause have the same program
release_images() {
  local program system=()
  # Some builds of conda-forge need the C library's loader.
  if is_from_conda "$1"; then system=(network-tools); fi
  for program in kube-apiserver kube-controller-manager kube-scheduler; do
    program_layer $program usr/local/bin/$program "$2/$program"
    listed_image "$program:v$1" /usr/local/bin/$program "${system[@]}" $program
  done
  program_layer kube-proxy usr/local/bin/kube-proxy "$2/kube-proxy"
  listed_image "kube-proxy:v$1" /usr/local/bin/kube-proxy network-tools kube-proxy
  listed_image "coredns/coredns:v$3" /coredns coredns
  user=65535:65535 listed_image "pause:$4" /pause pause
}

# etcd_image VERSION PROGRAMS: only clusters that kubeadm made without hakube need it
etcd_image() {
  program_layer etcd usr/local/bin/etcd "$2/etcd"
  listed_image "etcd:$1" /usr/local/bin/etcd etcd
}
