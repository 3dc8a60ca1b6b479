#!/bin/bash
# direct_routes_node.sh SERVICE SETTING: a node with the real systemd-networkd, in new namespaces for network, mounts
# and processes. SERVICE is the script of hakube-routes, and SETTING gives the node its IPv4 address.
set -euo pipefail

main() {
  prepare_machine "$2"
  start_networkd
  add_routes
  restart_networkd
  eventually has_routes 0
  echo 'without the service, the routes vanish'

  add_routes
  bash "$1" >/run/service.log &
  eventually has_said 'direct routes in 10.32.0.0/12: 3'
  eventually has_said 'direct routes in fd00:10:32::/48: 1'
  restart_networkd
  eventually has_said 'restored the direct routes in 10.32.0.0/12'
  eventually has_routes 4
  eventually reaches 10.32.1.1
  echo 'with it, they return'

  ip route delete 10.32.2.0/24
  eventually has_said 'direct routes in 10.32.0.0/12: 2'
  ip link set eth0 down
  has_routes 0
  # While the DHCP server does not answer, only the route that needs no address can return.
  kill -s STOP "$dhcp_server"
  ip link set eth0 up
  eventually has_route 10.32.3.0/26
  sleep 2
  kill -s CONT "$dhcp_server"
  eventually has_routes 3
  echo 'they return after the link was down, except that to a removed node'
}

prepare_machine() { # SETTING
  mount -t tmpfs none /run
  mount -t tmpfs none /etc/systemd
  # As on a real machine, udev has announced the interfaces. With a read-only /sys, systemd-networkd keeps the routes.
  mount -t sysfs none /sys
  mkdir -p /run/udev/data /etc/systemd/network
  install --directory --owner=systemd-network /run/systemd/netif
  ip netns add peer
  ip link add eth0 type veth peer lan netns peer
  ip -netns peer link set lo up
  ip -netns peer address add 10.32.1.1/32 dev lo
  echo I:1 >"/run/udev/data/n$(</sys/class/net/eth0/ifindex)"
  echo I:1 >"/run/udev/data/n$(ip netns exec peer cat /sys/class/net/lan/ifindex)"
  network eth0 "$1" Address=fd00:99::1/64 '[DHCPv4]' ClientIdentifier=mac
  network lan Address=10.99.0.2/24 Address=fd00:99::2/64 DHCPServer=yes
  ip netns exec peer bash -c 'mount -t tmpfs -o uid=systemd-network none /run/systemd/netif; exec /lib/systemd/systemd-networkd' 2>/dev/null &
  dhcp_server=$!
}

network() { printf '%s\n' '[Match]' "Name=$1" '[Network]' LinkLocalAddressing=no "${@:2}" >"/etc/systemd/network/$1.network"; } # INTERFACE LINE...

start_networkd() {
  : >/run/networkd.log
  SYSTEMD_LOG_TARGET=console SYSTEMD_LOG_LEVEL=debug /lib/systemd/systemd-networkd 2>>/run/networkd.log &
  networkd=$!
  eventually grep --quiet 'eth0: State changed: configuring -> configured' /run/networkd.log
  eventually reaches 10.99.0.2
}

# With the signal that its unit has for a restart.
restart_networkd() {
  kill -s USR2 "$networkd"
  wait "$networkd" || true
  start_networkd
}

# Two as flannel and Cilium add them, one as Calico does, and one for IPv6.
add_routes() {
  ip route add 10.32.1.0/24 via 10.99.0.2 dev eth0
  ip route add 10.32.2.0/24 via 10.99.0.2 dev eth0
  ip route add 10.32.3.0/26 via 10.99.0.2 dev eth0 proto 80 onlink
  ip route add fd00:10:32:1::/64 via fd00:99::2 dev eth0
}

has_routes() { # NUMBER
  [ "$({ ip route show root 10.32.0.0/12 && ip -6 route show root fd00:10:32::/48; } | wc --lines)" = "$1" ]
}

has_route() { [ -n "$(ip route show exact "$1")" ]; } # RANGE

has_said() { grep --quiet --fixed-strings --line-regexp "$1" /run/service.log; } # LINE

reaches() { [[ $(timeout 1 bash -c ": </dev/tcp/$1/9" 2>&1) == *refused* ]]; } # ADDRESS

eventually() { # COMMAND...
  for _ in {1..300}; do
    if "$@"; then return 0; fi
    sleep 0.1
  done
  { echo "timed out: $*" && ip route && ip -6 route; } >&2
  return 1
}

main "$@"
