# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Upgrades etcd on a master to the version and the settings of the definition.

is_master || die "$hakube_operation is only for masters"

use shared/saved_paths.sh
use operations/parts/running.sh
use operations/parts/restart.sh

upgrade_etcd_steps() {
  step etcd            1200 etcd_is_current  upgrade_etcd
  wait_step api-server  300 wait_for_admin_access
}

# ---------------------------------------------------------------------------------------------------------
# etcd: downloads everything first, then takes the lock, and changes files only if etcd keeps its quorum

readonly fetched_etcd=/var/lib/hakube/etcd-$etcd_version

etcd_is_current() {
  [ "$(installed_etcd)" = "$etcd_version" ] || die "etcd $etcd_version is not installed"
  etcd_files file_matches
  etcd_runs_since "$(latest_mtime /usr/local/bin/etcd /etc/etcd/etcd.env /etc/systemd/system/etcd.service)"
  members_are_healthy "$etcd_endpoint"
}

upgrade_etcd() {
  rm -rf "$fetched_etcd"
  if [ "$(installed_etcd)" != "$etcd_version" ]; then
    mkdir -p "$fetched_etcd"
    fetch_etcd "$fetched_etcd"
    # A new version may have changed the data, so there is no way back.
    restart_etcd put_etcd_in_place
  else
    etcd_files save_etcd_file
    restart_etcd put_etcd_in_place put_old_files_back
  fi
  rm -rf "$fetched_etcd"
}

# Called while holding the lock.
put_etcd_in_place() {
  if [ -d "$fetched_etcd" ]; then install_etcd_from "$fetched_etcd"; fi
  etcd_files write
}

save_etcd_file() { save_path "$bundle/etcd-before" "$1"; } # FILE MODE
restore_etcd_file() { restore_path "$bundle/etcd-before" "$1"; } # FILE MODE

put_old_files_back() { etcd_files restore_etcd_file; }
