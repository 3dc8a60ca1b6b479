# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# network: removes the interfaces, addresses and rules of the pod network and of Services. Those of the
# machine stay.

readonly cluster_interface='cni0|flannel(-v6)?\.[0-9]+|flannel-wg(-v6)?|vxlan\.calico|cali[0-9a-f]+|cilium_[a-z0-9_]+|lxc[0-9a-f]{12}|lxc_health|weave|datapath|vethwe-.*|kube-ipvs0|nodelocaldns'
# Matches lines of iptables-save: the cluster's chains, the rules in them, and jumps to them.
readonly cluster_chain='(^:|^-A | -[jg] )(KUBE-|CNI-|FLANNEL-|cali-|CILIUM_|OLD_CILIUM_|WEAVE)'
# Calico and Weave also accept and drop packets directly in the built-in chains.
readonly cluster_rule=$cluster_chain'| --comment "(cali:|Block non-local access to Weave Net )|^-A FORWARD -[io] weave '
readonly cluster_table=' (kube-proxy|kube-network-policies|flannel-ipv[46]|calico(-arp)?|hakube-api-failover)$'
readonly calico_protocol=80 # marks its routes

network_is_gone() {
  local variant
  [ -z "$(cluster_interfaces)" ] || die "these interfaces still exist: $(cluster_interfaces | paste --serial --delimiters=' ')"
  for variant in $(iptables_variants); do
    [ -z "$(cluster_rules "$variant")" ] || die "$variant still has rules of the cluster"
  done
  [ -z "$(cluster_tables)" ] || die "nftables still has these tables:$(cluster_tables)"
  [ -z "$(calico_routes)" ] || die "these routes still exist: $(calico_routes | paste --serial --delimiters=,)"
  [ -z "$(network_mounts)" ] || die "these mounts still exist: $(network_mounts | paste --serial --delimiters=' ')"
  [ -z "$(network_paths)" ] || die "these files still exist: $(network_paths | paste --serial --delimiters=' ')"
}

cluster_interfaces() {
  ip -oneline link show | awk -F': ' '{ sub(/@.*/, "", $2); print $2 }' |
    grep --extended-regexp --line-regexp "$cluster_interface" || true
}

# iptables-legacy is used only if it has tables already: running it would load its kernel modules.
iptables_variants() {
  if command -v iptables-nft >/dev/null; then echo iptables-nft ip6tables-nft; fi
  if [ -s /proc/net/ip_tables_names ]; then echo iptables-legacy; fi
  if [ -s /proc/net/ip6_tables_names ]; then echo ip6tables-legacy; fi
}

cluster_rules() { "$1-save" 2>/dev/null | grep --extended-regexp "$cluster_rule" || true; } # VARIANT

cluster_tables() { if command -v nft >/dev/null; then nft list tables | grep --extended-regexp "$cluster_table" || true; fi; }

# Its blackhole routes belong to no interface. They would swallow packets for the pods of the next cluster.
calico_routes() { ip -4 route show table all type blackhole proto $calico_protocol; }

network_mounts() {
  local directory
  for directory in /run/cilium/cgroupv2 /run/calico/cgroup; do
    if mountpoint --quiet $directory; then echo $directory; fi
  done
}

# The pod network's configuration and state, and the programs that it has copied to the machine
network_paths() {
  {
    find /etc/cni/net.d /var/lib/{cni,calico,weave} /var/log/calico /run/{flannel,calico,cilium} -mindepth 1 -maxdepth 1
    find /opt/cni/bin /etc/sysctl.d -regextype posix-extended -regex '.*/(flannel|calico(-ipam)?|weave-.*|.*cilium.*)'
    # What Cilium has pinned stays in the kernel until these files are deleted.
    find /sys/fs/bpf/cilium /sys/fs/bpf/tc/globals/cilium_* -maxdepth 0
  } 2>/dev/null | deletable || true
}

remove_network() {
  local variant interface table
  network_mounts | xargs --no-run-if-empty umount
  # ip cannot delete a device of Open vSwitch. Weave's plugin can, so this comes before the files.
  if ip link show datapath &>/dev/null && [ -x /opt/cni/bin/weave-net ]; then /opt/cni/bin/weave-net delete-datapath datapath; fi
  network_paths | delete_paths
  for interface in $(cluster_interfaces); do
    # If one end of a veth pair is deleted, the other one disappears too.
    ip link delete "$interface" || [ ! -e "/sys/class/net/$interface" ]
  done
  if [ -n "$(calico_routes)" ]; then ip -4 route flush table all type blackhole proto $calico_protocol; fi
  for variant in $(iptables_variants); do
    if [ -z "$(cluster_rules "$variant")" ]; then continue; fi
    "$variant-save" | grep --invert-match --extended-regexp "$cluster_rule" | "$variant-restore"
  done
  cluster_tables | while read -r table; do
    # shellcheck disable=SC2086 # the words: table FAMILY NAME
    nft delete $table
  done
  # Services, if kube-proxy uses IPVS.
  if grep --quiet '^[TU]' /proc/net/ip_vs 2>/dev/null; then
    if command -v ipvsadm >/dev/null; then ipvsadm --clear; else
      echo 'warning: IPVS still has entries, and ipvsadm is not installed to remove them'
    fi
  fi
}
