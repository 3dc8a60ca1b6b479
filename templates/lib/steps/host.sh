# ---------------------------------------------------------------------------------------------------------
# host: prepares the operating system for Kubernetes

host_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("host") }) -%>
}

# Prints files from an earlier definition, for example for a proxy, a CA or a mirror that is no longer
# defined.
leftovers() {
  local file
  for file in <%= it.sitePatterns.join(" \\\n    ") %>; do
    case $file in
<% for (const path of it.siteFiles) { -%>
      <%= it.sh(path) %>) ;;
<% } -%>
      */hosts.toml) if grep --quiet --line-regexp '# Written by hakube.' "$file" 2>/dev/null; then echo "$file"; fi ;;
      *) if [ -f "$file" ]; then echo "$file"; fi ;;
    esac
  done
<% if (!it.isMaster || it.definition.loadBalancer.type !== "keepalived") { -%>
  if grep --quiet --line-regexp '# Written by hakube.' /etc/keepalived/keepalived.conf 2>/dev/null; then
    echo /etc/keepalived/keepalived.conf
  fi
<% } -%>
}

remove_leftovers() {
  local files
  files=$(leftovers)
  if [ -z "$files" ]; then return 0; fi
  if grep --quiet /hakube-api-proxy <<<"$files"; then
    systemctl disable --quiet --now hakube-api-proxy
    rm -f <%= it.nodePaths.apiFailoverScript %>
  fi
  xargs --delimiter='\n' rm <<<"$files"
<% if (!it.isMaster || it.definition.loadBalancer.type !== "keepalived") { -%>
  # keepalived would keep the virtual IP that is already in its memory.
  if grep --quiet /keepalived/ <<<"$files"; then systemctl disable --quiet --now keepalived; fi
<% } -%>
<% if (it.node.packageManager === "apt") { -%>
  if grep --quiet /ca-certificates/ <<<"$files"; then update-ca-certificates --fresh; fi
<% } else { -%>
  if grep --quiet /ca-trust/ <<<"$files"; then update-ca-trust extract; fi
<% } -%>
  systemctl daemon-reload
  # containerd reads the proxy and the system's CAs only when it starts. Containers keep running.
  if grep --quiet --extended-regexp '/(containerd.service|<%= it.node.packageManager === "apt" ? "ca-certificates" : "ca-trust" %>)' <<<"$files" &&
    systemctl is-active --quiet containerd; then systemctl restart containerd; fi
}

host_is_prepared() {
  local key value
  host_files file_matches
  [ -z "$(leftovers)" ] || die "left over from an earlier definition: $(leftovers)"
  [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] || die 'the kernel module br_netfilter is not loaded'
  grep --quiet --word-regexp overlay /proc/filesystems || die 'the kernel module overlay is not loaded'
  while IFS=' =' read -r key value; do
    case $key in '#'* | '') continue ;; esac
    key=${key#-} # a leading "-" allows the setting to fail, as in a container
    [ "$(sysctl --values "$key")" = "$value" ] || die "sysctl $key should be $value"
  done </etc/sysctl.d/90-hakube.conf
<% if (!it.keepsSwap) { -%>
  [ "$(wc --lines </proc/swaps)" = 1 ] || die 'swap is on'
  if swap_in_fstab >&2; then die '/etc/fstab turns swap on again after a reboot'; fi
<% } if (it.isMaster) { -%>
  getent passwd etcd >/dev/null || die 'the user etcd does not exist'
<% } -%>
}

# Never lowers a limit that an administrator has raised. In containers, some do not exist or cannot be changed.
raise_limits() {
  local key value current
  while IFS=' =' read -r key value; do
    case $key in '#'* | '') continue ;; esac
    key=${key#-}
    current=$(sysctl --ignore --values "$key")
    if [ "${current:-$value}" -lt "$value" ]; then sysctl --quiet --write "$key=$value" || true; fi
  done </etc/sysctl.d/10-hakube-limits.conf
}

prepare_host() {
<% if (it.definition.podNetworkCIDR.includes(":")) { -%>
  local interface
  # When IPv6 packets are forwarded, the kernel deletes default routes that routers announce, unless accept_ra is 2.
  for interface in $(ip -6 route show default proto ra | sed -n 's/.* dev \([^ ]*\).*/\1/p'); do
    [ "$(cat "/proc/sys/net/ipv6/conf/$interface/accept_ra")" != 1 ] ||
      die "$interface would lose its IPv6 default route: write net.ipv6.conf.$interface.accept_ra = 2 into a file in /etc/sysctl.d, and run sysctl --system"
  done
<% } -%>
  wait_for_cloud_init
<% if (it.node.packageManager === "apt") { -%>
  repair_dpkg
<% } -%>
  host_files write
  remove_leftovers
  modprobe overlay
  modprobe br_netfilter
  sysctl --quiet --load=/etc/sysctl.d/90-hakube.conf
  raise_limits
  if systemctl is-active --quiet systemd-networkd; then networkctl reload; fi
<% if (it.node.packageManager === "dnf") { -%>
  if systemctl is-active --quiet NetworkManager; then nmcli general reload conf; fi
<% } -%>
  systemctl daemon-reload # the kubelet's unit has a drop-in
<% if (!it.keepsSwap) { -%>
  turn_off_swap
<% } if (it.isMaster) { -%>
  getent passwd etcd >/dev/null ||
    useradd --system --no-create-home --home-dir /var/lib/etcd --shell /usr/sbin/nologin etcd
<% } -%>
  wait_for_clock
}

<% if (!it.keepsSwap) { -%>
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

<% } -%>
# cloud-init may still be changing the same files. If it is installed but never runs, it would wait forever.
wait_for_cloud_init() {
  if [[ $(cloud-init status 2>/dev/null) != *running* ]]; then return 0; fi
  echo 'waiting for cloud-init'
  timeout 300 cloud-init status --wait >/dev/null || echo 'warning: cloud-init has failed, or has not finished after 300 s' >&2
  echo 'finished waiting for cloud-init'
}

# After a boot, the clock may still jump. An air-gapped site may have no time server, so this is not an error:
# hakube has compared the clocks of all nodes.
wait_for_clock() {
  if [ "$(timedatectl show --property=NTP --value 2>/dev/null)" != yes ]; then
    echo 'warning: no time service is enabled on this machine' # a container uses the clock of its host
  elif ! wait_for 60 'the clock to be synchronized' clock_is_synchronized; then
    echo 'warning: no time server answers, so the clocks of the nodes will drift apart'
  fi
}
clock_is_synchronized() { timedatectl show --property=NTPSynchronized --value | grep yes; }

