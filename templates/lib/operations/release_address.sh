# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Stops keepalived on a node, which is no longer a master in the definition of the cluster. It would keep the
# virtual IP as soon as it does not hear the other masters.

release_address_steps() {
  step virtual-ip 60 address_is_released release_address
}

virtual_address=${control_plane_endpoint%:*}

serves_address() { grep --quiet --fixed-strings " $virtual_address/32 dev " /etc/keepalived/keepalived.conf 2>/dev/null; }

address_is_released() {
  if ! serves_address; then return 0; fi
  if systemctl is-active --quiet keepalived; then die 'keepalived still runs'; fi
  if systemctl is-enabled --quiet keepalived; then die 'keepalived would start at the next boot'; fi
  [ -z "$(ip -oneline -4 address show to "$virtual_address/32")" ] || die "this machine still has $virtual_address"
}

release_address() {
  # When keepalived stops, it tells the others, and one of them takes over within a second.
  systemctl disable --quiet --now keepalived
  # If keepalived has crashed, the address is still there.
  ip -4 address flush to "$virtual_address/32"
}
