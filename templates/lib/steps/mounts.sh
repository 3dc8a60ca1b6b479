# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Part of the step host-settings: mounts disks. Each entry of host.mounts is a unit of systemd among the node's files.

start_mount() { # UNIT
  local path program stopped=() problem=''
  path=$(mount_path "$1")
  assert_mount_hides_nothing "$1"
  if mountpoint --quiet "$path"; then return 0; fi
  # After a boot without the disk, this service would start the programs before hakube has seen their data.
  systemctl --quiet stop "hakube-mount@${1%.mount}.service" 2>/dev/null || true
  for program in kubelet containerd etcd; do
    if needs_mount $program "$1" && systemctl is-active --quiet $program; then
      systemctl stop $program
      stopped+=("$program")
    fi
  done
  # Whatever goes wrong here, the programs have to start again.
  if is_unused_cache "$path" && ! put_cache_aside "$path"; then
    problem="cannot put the old files of $path aside"
  elif ! timeout 180 systemctl start "$1"; then
    problem="cannot mount $path: $(journalctl --unit="$1" --lines=5 --output=cat || true)"
  else
    problem=$(sharing_problem "$path")
    if [ -n "$problem" ]; then systemctl stop "$1" || true; fi
  fi
  for program in "${stopped[@]}"; do systemctl start "$program"; done
  [ -z "$problem" ] || die "$problem"
}

sharing_problem() { # PATH
  local places
  if ! places=$(other_places "$1"); then
    echo "cannot tell from /proc/self/mountinfo whether $1 has files of its own"
  elif [ -n "$places" ]; then
    echo "$1 would have the same files as $places; give it a disk or a directory of its own"
  fi
}

needs_mount() { # PROGRAM UNIT
  [[ $(listed_text host_settings_files "/etc/systemd/system/$1.service.d/hakube-mounts.conf") == *"Requires=$2"* ]]
}

assert_mount_hides_nothing() { # UNIT
  local device
  device=$(listed_text host_settings_files "/etc/systemd/system/$1" | sed -n 's/ *$//; s/%%/%/g; s/^ *What *= *//p')
  case $(mount_state "$1" "$device") in
    mounted | free) ;;
    other-disk) die "another disk than $device is mounted at $(mount_path "$1"); for the steps, run: hakube preflight" ;;
    *) die "a disk would hide the data in $(mount_path "$1"); for the steps, run: hakube preflight" ;;
  esac
}

# Someone may have imported images that no registry has.
put_cache_aside() { # PATH
  if has_files "$1/io.containerd.content.v1.content/blobs"; then
    mv --backup=numbered --no-target-directory "$1" "$1.old" || return
    echo "the old images are in $1.old, which you can delete"
  else
    rm -rf --one-file-system "$1"
  fi
}

has_its_disk() { # FILE
  local unit
  for unit in $(listed_text host_settings_files /etc/hakube/host.list | sed -n 's/^service \([^ ]*\.mount\) .*/\1/p'); do
    if [[ $1 == "$(mount_path "$unit")"/* ]] && ! mountpoint --quiet "$(mount_path "$unit")"; then return 1; fi
  done
}
