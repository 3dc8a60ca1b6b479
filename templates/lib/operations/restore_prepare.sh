# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Prepares a master for restoring an etcd snapshot, and creates its new etcd data. This works on an empty machine
# too, and stops nothing.
#
# run.json contains the name of the restore (`token`), the snapshot's checksum (`sha256`), the new members in the
# format of etcd's --initial-cluster (`members`), and the highest revision that clients may have seen
# (`revisionFloor`).

use operations/parts/etcd_data.sh
use operations/parts/etcd_new_data.sh

# An empty machine starts as in an installation, so its disks are there before the data. A master that has a control plane
# gets no change of the definition, because that could fail while the cluster is down.
restore_prepare_steps() {
  report keep_own_logins
  if [ -e /etc/kubernetes/manifests/kube-apiserver.yaml ]; then
    step disks        300 disks_are_mounted       mount_disks
  else
    steps_before containerd node_steps
  fi
  step pki             60 secrets_are_installed   install_secrets
  if [ "$(decision rollback)" != yes ]; then # it installs its old etcd when the new one has stopped
    step etcd         300 etcd_is_in_place        put_etcd_in_place
  fi
  wait_step snapshot 1800 check_snapshot
  step new-data      3600 new_data_is_ready       create_new_data
}

# steps_before NAME LIST: runs the first steps of another list
steps_before() {
  local lines line words
  mapfile -t lines < <(list_steps "${2%_steps}")
  for line in "${lines[@]}"; do
    read -ra words <<<"$line"
    if [ "${words[1]}" = "$1" ]; then return 0; fi
    "${words[@]}"
  done
}

# A disk may have been replaced since the last boot.
missing_disks() {
  local unit
  for unit in $(last_entries service | only_mounts); do
    if [[ /var/lib/etcd == "$(mount_path "$unit")"* ]] && ! mountpoint --quiet "$(mount_path "$unit")"; then echo "$unit"; fi
  done
}

disks_are_mounted() { [ -z "$(missing_disks)" ] || die "not mounted: $(missing_disks)"; }

mount_disks() {
  local unit
  for unit in $(missing_disks); do start_mount "$unit"; done
}

# A restore must work even if the user's computer lacks a credentialsFile. A master then goes on with its own copy.
keep_own_logins() {
  if_listed package_secrets keep_own_login
  if_listed mirror_secrets keep_own_login
}

keep_own_login() { # BUNDLED FILE MODE OWNER
  if [ -f "$bundle/secrets/$1" ]; then return 0; fi
  [ -f "$2" ] || die "this master needs the login in $2, but hakube could not read its credentialsFile"
  install -D --mode=0600 "$2" "$bundle/secrets/$1"
}

# ---------------------------------------------------------------------------------------------------------
# etcd: installs its programs and settings, but does not start or stop it

etcd_is_in_place() {
  [ "$(installed_etcd)" = "$etcd_version" ] || die "etcd $etcd_version is not installed"
  etcd_files file_matches
  [ "$(stat --format=%U "$data")" = etcd ] || die "$data does not belong to etcd"
}

put_etcd_in_place() {
  local version
  version=$(installed_etcd)
  if [ -n "$version" ] && [ "$version" != "$etcd_version" ]; then
    die "etcd: version $version is installed, but the definition says $etcd_version. A cluster that is down cannot" \
      "be upgraded: set etcdVersion to $version in the definition, and run hakube render"
  fi
  if [ -z "$version" ]; then install_etcd; fi
  etcd_files write
  install --directory --mode=0700 --owner=etcd --group=etcd "$data"
  systemctl daemon-reload
}

# ---------------------------------------------------------------------------------------------------------
# snapshot: checks that the snapshot is complete, and that there is space to restore it

check_snapshot() {
  local file size room
  if in_new_shell new_data_is_ready 2>/dev/null; then return 0; fi
  file=$snapshots/$(token).db
  sha256sum --check --quiet <<<"$(decision sha256)  $file" || die "the snapshot in $file is missing or incomplete"
  size=$(stat --format=%s "$file") room=$(df --block-size=1 --output=avail "$data" | tail --lines=1)
  # etcd starts with two log files of 64 MB each.
  [ "$room" -gt $((size + 268435456)) ] ||
    die "$data has $((room / 1048576)) MiB free, but the snapshot needs $((size / 1048576)) MiB;" \
      "data from earlier restores is in $data/before-*"
}
