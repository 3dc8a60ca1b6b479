# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# host-settings, for a machine that joins by itself. It has nothing to undo, and clouds accept little user data.

set_up_host() {
  local kind name value
  host_settings_files write_if_mounted
  # shellcheck disable=SC2046 # names without spaces
  install_from_distribution $(awk '$1 == "package" { print $2 }' /etc/hakube/host.list)
  systemctl daemon-reload
  while read -r kind name value; do
    case $kind in
      file) if systemctl is-active --quiet "${value:-none}"; then systemctl restart "$value"; fi ;;
      module) modprobe "$name" ;;
      sysctl) sysctl --quiet --write "$name=$value" ;;
      service)
        if [[ $name == *.mount ]]; then
          start_mount "$name"
          host_settings_files write_if_mounted
        fi
        systemctl enable --quiet --now "$name"
        ;;
    esac
  done </etc/hakube/host.list
}

write_if_mounted() { if if_listed has_its_disk "$1"; then write "$@"; fi; } # FILE MODE
