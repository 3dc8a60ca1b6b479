# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Part of the step host-settings: a node with pods tries a change, and undoes it if it does not work afterwards.
# The change may cut the node off, so the undo needs neither hakube nor the network.

try_host_change() {
  local services saved
  assert_data_disks_stay
  if ! runs_pods; then
    change_host
    return
  fi
  services=$(service_states) saved=$(saved_paths "$originals")
  note_node_state
  if ! in_new_shell change_host; then
    undo_host_change "$services" "$saved"
    die 'the node could not use the new settings of host, so it has the old ones again; the reason is above'
  elif ! watch_machine || ! in_new_shell host_still_works; then
    undo_host_change "$services" "$saved"
    die 'the node did not work with the new settings of host, so it has the old ones again'
  fi
}

# systemd reports the start of most services before they have read their settings.
host_still_works() {
  local unit
  assert_entries_are_in_effect
  if [ ! -e "$changed_units.restarted" ]; then return 0; fi
  while read -r unit; do
    systemctl is-active --quiet "$unit" || die "$unit has stopped since its restart"
  done <"$changed_units.restarted"
}

service_states() {
  local unit
  for unit in $({ last_entries service && wanted_entries service; } | only_names | sort --unique); do
    echo "$unit $(entry_state service "$unit")"
  done
}

# Packages stay installed, and modules stay loaded. If one command fails, the others still have to run.
undo_host_change() { # SERVICE-STATES SAVED-PATHS
  local unit state path
  while read -r unit state; do
    if [[ $state == missing || $state == *disabled ]]; then may_fail systemctl disable --quiet "$unit" || true; fi
    if [[ -n $unit && $state != active* ]]; then may_fail systemctl stop "$unit" || true; fi
  done <<<"$1"
  for path in $(saved_paths "$before_change"); do restore_path "$before_change" "$path" || true; done
  for path in $(comm -23 <(saved_paths "$originals" | sort) <(sort <<<"$2")); do forget_path "$originals" "$path"; done
  systemctl daemon-reload
  if [ -e "$changed_units.restarted" ]; then
    # systemd refuses to start a service that has just failed several times.
    xargs systemctl reset-failed <"$changed_units.restarted" || true
    xargs systemctl restart <"$changed_units.restarted" || true
  fi
  while read -r unit state; do
    if [ "$state" = 'active and enabled' ]; then may_fail systemctl enable --quiet --now "$unit" || true; fi
  done <<<"$1"
  rm -r "$before_change"
}

# Another disk would hide the data of etcd, of containerd or of the pods, now or after the next boot.
assert_data_disks_stay() {
  local directory
  if [ ! -e /etc/kubernetes/kubelet.conf ] && [ ! -d /var/lib/etcd/member ]; then return 0; fi
  for directory in /var /var/lib /var/lib/{etcd,containerd,kubelet}; do
    if gets_other_disk "$directory"; then
      die "$directory cannot move to another disk while $node_name is in the cluster; run first: hakube reset $node_name"
    fi
  done
}

gets_other_disk() { # DIRECTORY
  local name=${1#/} file old new
  name=${name//\//-}.mount file=/etc/systemd/system/$name
  if grep --quiet "^$name " <(wanted_entries service) && ! mountpoint --quiet "$1"; then
    # A disk that the node has had before may return, unless etcd has new data in its place.
    if ! grep --quiet "^$name " <(last_entries service) || [ -d "$1/member" ]; then return 0; fi
  fi
  grep --quiet --line-regexp "$file" <(wanted_paths && dropped_paths) || return 1
  old=$(grep --no-messages '^ *What *=' "$file") new=$(wanted_text "$file" | grep '^ *What *=')
  # A unit for the disk that is already mounted is harmless: see assert_no_other_disk.
  [ "$old" != "$new" ] && { [ -n "$old" ] || ! mountpoint --quiet "$1"; }
}
