# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Part of the step host: turns swap off, also after a reboot

swap_is_off() {
  [ "$(wc --lines </proc/swaps)" = 1 ] || die 'swap is on'
  if swap_in_fstab >&2; then die '/etc/fstab turns swap on again after a reboot'; fi
}

# Matches a line of fstab whose third field, the type of the file system, is swap.
readonly swap_line='^\s*[^#[:space:]]\S*\s+\S+\s+swap(\s|$)'

swap_in_fstab() { [ -f /etc/fstab ] && grep --extended-regexp "$swap_line" /etc/fstab; }

# The kubelet refuses to start while swap is on.
turn_off_swap() {
  swapoff --all || true # it does not always say why it fails
  [ "$(wc --lines </proc/swaps)" = 1 ] ||
    die 'swap is still on; turn it off by hand, or keep it: set failSwapOn to false in kubeadm.kubeletConfiguration'
  # Swap that systemd found by itself, or in memory (zram), has a unit but no line in fstab.
  systemctl --all --type=swap --plain --no-legend list-units | cut --delimiter=' ' --fields=1 |
    xargs --delimiter='\n' --no-run-if-empty systemctl mask --quiet
  if swap_in_fstab >/dev/null; then
    sed --in-place --follow-symlinks --regexp-extended "/$swap_line/s/^/# hakube: /" /etc/fstab
  fi
}
