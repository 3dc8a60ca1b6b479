# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# host-settings: the packages, files, kernel modules, sysctls, mounts and services of the key `host`
#
# The node's script has them as the text of $host_list, one per line: KIND NAME STATE. That file is written last, so it
# says what the last successful run has set. $originals has what the machine had before hakube changed it.

readonly host_list=/etc/hakube/host.list originals=/var/lib/hakube/originals

# What an undo needs: the files and settings before the change, and the services that have to read them again. After a
# power cut, the next run continues with them.
readonly before_change=/var/lib/hakube/host-change changed_units=/var/lib/hakube/host-change/units

host_has_settings() {
  local path unit
  [ ! -e $before_change ] || die 'an earlier change did not finish'
  wanted_files file_matches
  assert_entries_are_in_effect
  [ -z "$(dropped_paths)" ] || die "no longer in the definition: $(dropped_paths)"
  while read -r path unit; do
    if [ -e "$path" ] && needs_restart "$unit" "$path"; then die "$unit has not loaded $path since it changed"; fi
  done < <(wanted_entries file)
}

apply_host_settings() {
  local had_data=no
  if [ -d /var/lib/etcd/member ]; then had_data=yes; fi
  try_host_change
  keep_host_change
  # hakube has decided how etcd starts before it could see this disk. A restore replaces the data anyway.
  if [ $had_data = no ] && [ -d /var/lib/etcd/member ] && [ -z "$hakube_operation" ]; then
    die 'the disk of etcd is mounted, and its data is untouched; run the same command again, so that hakube checks the data'
  fi
}

# ---------------------------------------------------------------------------------------------------------
# What the node should have, and what it has

# wanted_files FUNCTION: calls it with FILE and MODE for each file, with the content on standard input
wanted_files() {
  if_listed host_settings_files "$1"
  if_listed host_settings_secrets with_sent_secret "$1"
}

# A restore also works if the user's computer lacks a secret file. The node then keeps what it has.
with_sent_secret() { # FUNCTION BUNDLED FILE MODE OWNER
  if [ -f "$bundle/secrets/$2" ]; then "$1" "$3" "$4" <"$bundle/secrets/$2"; fi
}

wanted_text() { listed_text wanted_files "$1"; } # FILE

wanted_entries() { wanted_text $host_list | sed -n "s/^$1 //p"; } # KIND
last_entries() { if [ -f $host_list ]; then sed -n "s/^$1 //p" $host_list; fi; } # KIND
only_names() { cut --delimiter=' ' --fields=1; }
only_mounts() { only_names | sed -n 's,^/etc/systemd/system/,,; /^[^/]*\.mount$/p'; }

wanted_paths() {
  local name
  if_listed host_settings_files print_file_path
  if_listed host_settings_secrets print_secret_path
  for name in $(wanted_entries sysctl | only_names); do sysctl_path "$name"; done
}

dropped_paths() { comm -23 <(saved_paths $originals | sort) <(wanted_paths | sort); }

sysctl_path() { echo "/proc/sys/$(tr ./ /. <<<"$1")"; } # NAME

entry_state() { # KIND NAME
  case $1 in
    package) if [ -n "$(installed_version "$2")" ]; then echo installed; else echo 'not installed'; fi ;;
    module) if module_is_loaded "$2"; then echo loaded; else echo 'not loaded'; fi ;;
    sysctl) if [ -f "$(sysctl_path "$2")" ]; then awk '{ $1 = $1; print }' "$(sysctl_path "$2")"; else echo missing; fi ;;
    service)
      case $(systemctl is-enabled "$2" 2>/dev/null) in
        '' | not-found) echo missing ;;
        disabled | masked* | *-runtime) echo "$(systemctl is-active "$2") and disabled" ;;
        *) echo "$(systemctl is-active "$2") and enabled" ;;
      esac
      ;;
  esac
}

# A module that is part of the kernel may have no directory. With --first-time, modprobe fails for such a module.
module_is_loaded() { # NAME
  [ -d "/sys/module/$1" ] || { modprobe --dry-run --quiet "$1" && ! modprobe --dry-run --quiet --first-time "$1"; }
}

assert_entries_are_in_effect() {
  local kind name state found
  for kind in package module sysctl service; do
    while read -r name state; do
      found=$(entry_state $kind "$name")
      [ "$found" = "$state" ] || die "the $kind $name is $found, but should be $state"
    done < <(wanted_entries $kind)
  done
}

# `hakube status` calls this. It prints the list of the last run, with the present states.
host_state() {
  local kind name value
  while read -r kind name value; do
    if [ "$kind" != file ]; then value=$(entry_state "$kind" "$name"); fi
    if [ "$kind" != '#' ]; then echo "$kind $name $value"; fi
  done <$host_list
}

needs_restart() { # UNIT FILE
  [ -n "$1" ] && systemctl is-active --quiet "$1" && ! (has_loaded "$1" "$2" 2>/dev/null)
}

# ---------------------------------------------------------------------------------------------------------
# Changing the machine

change_host() {
  local name value packages
  mkdir -p $before_change
  touch $changed_units
  for name in $(dropped_paths); do drop_path "$name"; done
  wanted_files write_package_source
  mapfile -t packages < <(wanted_entries package | only_names)
  install_from_distribution "${packages[@]}"
  wanted_files write_user_file
  for name in $(wanted_entries module | only_names); do module_is_loaded "$name" || modprobe "$name"; done
  while read -r name value; do set_sysctl "$name" "$value"; done < <(wanted_entries sysctl)
  restart_changed_units
  for name in $(wanted_entries service | only_names); do start_host_service "$name"; done
  assert_entries_are_in_effect
}

# The files that set modules and sysctls at each boot come last. Until then, a reboot undoes a harmful setting.
keep_host_change() {
  local path
  if_listed host_settings_files write_hakube_file
  for path in $(dropped_paths); do
    restore_path $originals "$path"
    forget_path $originals "$path"
  done
  systemctl daemon-reload
  rm -r $before_change
}

# Sources have to be there before the packages. Other files come after them, because they may replace a package's file.
write_package_source() { # FILE MODE
  if [[ $1 =~ ^/etc/(apt|yum\.repos\.d|pki/rpm-gpg)/|^/usr/share/keyrings/ ]]; then write_user_file "$@"; fi
}

write_user_file() { # FILE MODE
  local unit
  if is_hakube_file "$1" || ! has_its_disk "$1"; then return 0; fi
  [ ! -d "$1" ] || die "$1 is a directory"
  unit=$(wanted_entries file | unit_of "$1")
  save_path $originals "$1"
  if ! (wanted_text "$1" | file_matches "$@") 2>/dev/null || needs_restart "$unit" "$1"; then
    save_path $before_change "$1"
    note_readers "$1" "$unit"
    # `write` fills this file before it sets the mode, and nobody may open a secret in between.
    install -D --mode=0600 /dev/null "$1.hakube-new"
    write "$@"
  fi
}

write_file_on_disk() { if [[ $1 == "$disk"/* ]]; then write_user_file "$@"; fi; } # FILE MODE

write_hakube_file() { # FILE MODE
  if ! is_hakube_file "$1"; then return 0; fi
  save_path $originals "$1"
  write "$@"
}

is_hakube_file() { [[ $1 == *hakube* && $1 != *.mount ]]; } # FILE

# With -v, awk would replace the backslash in the name of a mount.
unit_of() { path=$1 awk '$1 == ENVIRON["path"] { print $2 }'; } # FILE

# sshd has to read its files before hakube tries the login, and not at the next boot.
note_readers() { # FILE UNIT
  echo "$2" >>"$changed_units"
  if is_sshd_file "$1"; then sshd_unit >>"$changed_units"; fi
}

drop_path() { # PATH
  if is_hakube_file "$1"; then return 0; fi
  save_path $before_change "$1"
  note_readers "$1" "$(last_entries file | unit_of "$1")"
  disable_unit_in "$1"
  restore_path $originals "$1"
}

# A unit cannot stay without its file. In a cluster, a disk stays mounted until the next boot, because pods may use it.
disable_unit_in() { # FILE
  local unit=${1#/etc/systemd/system/} is_busy=no
  if [[ ! -f $1 || ! $unit =~ ^[^/]*[^@]\.(service|socket|timer|path|mount)$ ]] || has_copy $originals "$1"; then return 0; fi
  if [[ $unit != *.mount || ($unit == var-lib-* && ! -e /etc/kubernetes/kubelet.conf) ]]; then
    systemctl stop "$unit" || ! systemctl is-active --quiet "$unit" || is_busy=yes
  fi
  systemctl disable --quiet "$unit"
  [ $is_busy = no ] || die "$unit does not stop; reboot this machine, and run hakube again"
}

set_sysctl() { # NAME VALUE
  local path
  path=$(sysctl_path "$1")
  [ -f "$path" ] || die "this kernel has no setting $1; if a module adds it, list that in host.modules"
  cat "$path" &>/dev/null || die "the kernel does not tell the value of $1, so hakube can neither check nor undo it"
  save_path $originals "$path"
  if [ "$(entry_state sysctl "$1")" = "$2" ]; then return 0; fi
  save_path $before_change "$path"
  printf '%s\n' "$2" >"$path" || die "the kernel does not accept $2 for $1"
  [ "$(entry_state sysctl "$1")" = "$2" ] ||
    die "the kernel has set $1 to $(entry_state sysctl "$1") instead of $2; if that is right, write it in this form"
}

restart_changed_units() {
  local unit
  if grep --quiet --line-regexp "$(sshd_unit)" "$changed_units"; then check_sshd_settings; fi
  systemctl daemon-reload
  while read -r unit; do
    if is_sshd_unit "$unit"; then
      restart_sshd || explain_unit restart "$(sshd_unit)"
    elif [ -n "$unit" ] && systemctl is-active --quiet "$unit"; then
      echo "$unit" >>"$changed_units.restarted"
      control_unit restart "$unit"
    fi
  done < <(sort --unique "$changed_units")
}

start_host_service() { # UNIT
  local state
  state=$(entry_state service "$1")
  [ "$state" != missing ] || die "this machine has no service $1; add its package to host.packages"
  if [[ $1 == *.mount ]]; then
    start_mount "$1"
    # A wrong option has to fail in the trial, and not at the next boot.
    if has_new_options "/etc/systemd/system/$1"; then control_unit reload "$1"; fi
    disk=$(mount_path "$1") wanted_files write_file_on_disk
  fi
  if [[ $state == *disabled ]]; then systemctl unmask --quiet "$1" && systemctl enable --quiet "$1"; fi
  control_unit start "$1"
}

has_new_options() { # UNIT-FILE
  has_copy $before_change "$1" && [ "$(grep '^ *Options' "$before_change/${1//\//%}/copy")" != "$(grep '^ *Options' "$1")" ]
}

control_unit() { timeout 180 systemctl "$@" || explain_unit "$@"; } # start|restart|reload UNIT

explain_unit() { # ACTION UNIT
  journalctl --unit="$2" --lines=5 --output=cat >&2 || true
  die "$2 does not $1"
}

# For `hakube reset`. Packages stay, and so do their services.
remove_host_settings() {
  local path has_sshd_file=no
  for path in $(saved_paths $originals); do disable_unit_in "$path"; done
  for path in $(saved_paths $originals); do
    restore_path $originals "$path"
    if is_sshd_file "$path"; then has_sshd_file=yes; fi
  done
  # Otherwise the next daemon-reload could close the only port.
  if [ $has_sshd_file = yes ] && sshd_has_socket; then restart_sshd; fi
  rm -rf $originals
}
