# shellcheck shell=bash
# Whether the system asks for a reboot after its updates

# Prints the reason for a reboot, or "none".
reboot_reason() {
  local booted
  booted=$(sed -n 's/^btime //p' /proc/stat)
  if [ -e /run/reboot-required ]; then
    echo '/run/reboot-required exists'
  elif [ ! -e /etc/debian_version ]; then
    dnf_reboot_reason
  # Debian writes that file for a new kernel only if unattended-upgrades is installed.
  elif [ -n "$(find /boot -maxdepth 1 -name 'vmlinuz-*' -newerct "@$booted")" ]; then
    echo 'a kernel was installed since the last boot'
  else
    echo none
  fi
}

# Without its plugin, dnf fails too. A reboot too many is better than a kernel that stays old.
dnf_reboot_reason() {
  if timeout 40 /usr/bin/dnf --disablerepo='*' needs-restarting --reboothint >/dev/null 2>&1; then
    echo none
  else
    echo 'dnf needs-restarting asks for a reboot, or does not work'
  fi
}
