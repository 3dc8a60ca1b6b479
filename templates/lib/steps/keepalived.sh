# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# load-balancer: keepalived moves the virtual IP of the API servers between the masters (VRRP). A master
# with a ready API server takes precedence. If no API server is ready, one of the masters still holds the
# address.

later_packages+=(keepalived)

keepalived_check_path=/etc/keepalived/hakube-check
# SELinux lets keepalived run scripts in this directory without restrictions.
if [ "$package_manager" = dnf ]; then keepalived_check_path=/usr/libexec/keepalived/hakube-check; fi

# Prints keepalived's configuration. All masters have the same priority, so a master that returns does not
# take the address from a healthy one. The weight is added while the check succeeds. Without a weight, a
# failed check would release the address, and before the first API server is ready no master would have it.
# The second check has no weight. It stops a master that was removed while it was off: the others no longer
# send to it, so it would take the address.
keepalived_configuration() {
  local interface
  interface=$(virtual_interface) || exit # `set -e` is off in a command substitution
  cat <<END
# Written by hakube.
global_defs {
  router_id $node_name
  enable_script_security
  script_user nobody
  vrrp_garp_master_refresh 60
}
vrrp_script api_server {
  script "$keepalived_check_path"
  interval 2
  timeout 6
  fall 2
  rise 2
  weight 50
}
vrrp_script may_hold {
  script "$keepalived_check_path may-hold"
  interval 2
  timeout 60
  fall 3
  rise 1
}
vrrp_instance api {
  state BACKUP
  interface $(ip -oneline -4 address show to "$private_ip" | awk 'NR == 1 { print $2 }')
  virtual_router_id $virtual_router_id
  priority 100
  advert_int 1$(unicast_peers)$(tracked_interface)
  virtual_ipaddress {
    $virtual_address/32 dev $interface
  }
  track_script {
    api_server
    may_hold
  }
}
END
}

# These two print optional lines of the configuration, after a line feed.
unicast_peers() {
  if [ ${#other_masters[@]} = 0 ]; then return 0; fi
  printf '\n  %s' '# Many networks drop multicast, so each master sends its messages directly to the others.' \
    "unicast_src_ip $private_ip" 'unicast_peer {' "${other_masters[@]/#/  }" '}'
}

tracked_interface() {
  if [ -n "$chosen_interface" ]; then printf '\n  %s' 'track_interface {' "  $chosen_interface" '}'; fi
}

# keepalived_check: prints the script that keepalived runs as its check
keepalived_check() {
  local address
  cat <<END
#!/bin/sh
# Written by hakube. Succeeds if the API server of this master is ready, which includes its etcd. A busy one may answer late.
is_ready() { curl --silent --fail --output /dev/null --max-time 5 --noproxy '*' --cacert /etc/kubernetes/pki/ca.crt "https://\$1:6443/readyz"; }
if is_ready $private_ip; then exit 0; fi
if [ "\$1" != may-hold ]; then exit 1; fi
# With may-hold, it fails only if this master has joined, and another one is ready.
if [ ! -e /etc/kubernetes/kubelet.conf ]; then exit 0; fi
END
  for address in "${other_masters[@]}"; do echo "if is_ready $address; then exit 1; fi"; done
  echo 'exit 0'
}

# virtual_interface: prints the interface whose network contains the virtual IP
virtual_interface() {
  local interface
  interface=${chosen_interface:-$(ip -oneline -4 address show to "$private_ip" | awk 'NR == 1 { print $2 }')}
  # The address must be on a directly connected network: VRRP does not pass routers. On the master that
  # holds it, the route is local.
  ip -4 route show match "$virtual_address" dev "$interface" scope link | grep . >/dev/null ||
    die "$virtual_address is not in a network of the interface $interface"
  echo "$interface"
}

load_balancer_runs() {
  keepalived_configuration | file_matches /etc/keepalived/keepalived.conf 0644
  keepalived_check | file_matches "$keepalived_check_path" 0755
  systemctl is-active keepalived
  systemctl is-enabled keepalived
  has_loaded keepalived /etc/keepalived/keepalived.conf
}

start_load_balancer() {
  install_from_distribution keepalived
  configure_load_balancer
}

configure_load_balancer() {
  local configuration
  keepalived_check | write "$keepalived_check_path" 0755
  configuration=$(keepalived_configuration)
  write /etc/keepalived/hakube-new.conf 0644 <<<"$configuration"
  # keepalived ignores what it does not understand, so test the file first. Version 2.2 exits with 143 if
  # the test succeeds.
  keepalived --config-test --use-file=/etc/keepalived/hakube-new.conf || [ $? = 143 ]
  mv /etc/keepalived/hakube-new.conf /etc/keepalived/keepalived.conf
  systemctl enable --quiet keepalived
  # A reload does not move the address.
  systemctl reload-or-restart keepalived
}
