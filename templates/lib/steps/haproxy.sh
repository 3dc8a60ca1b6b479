# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# load-balancer: haproxy on this node forwards to API servers that are ready. If a master fails,
# hakube-api-failover moves the pods of this node to the others.

failover_script() { service_script api_failover.sh role service_ip pod_network network_name master_names master_addresses; }

# SELinux lets haproxy use only a few ports, unless this setting is on.
haproxy_may_connect() {
  [ "$package_manager" != dnf ] || ! selinuxenabled 2>/dev/null || getsebool haproxy_connect_any | grep --quiet 'on$'
}

load_balancer_runs() {
  load_balancer_files file_matches
  failover_script | file_matches /etc/hakube/api-failover.sh 0755
  haproxy_may_connect || die 'SELinux does not let haproxy connect to the API servers'
  systemctl is-enabled hakube-api-proxy
  systemctl is-active hakube-api-proxy
  has_loaded hakube-api-proxy /etc/hakube/api-proxy.cfg /etc/systemd/system/hakube-api-{proxy,failover}.service
  command -v nft || die 'nftables is not installed; hakube install adds it'
  systemctl is-active hakube-api-failover
  has_loaded hakube-api-failover /etc/hakube/api-failover.sh
}

start_load_balancer() {
  install_from_distribution nftables
  if systemctl cat haproxy >/dev/null 2>&1; then
    # This service belongs to the user, so it stays as it is.
    install_from_distribution haproxy
  else
    install_from_distribution haproxy
    # The package starts a service that has nothing to do.
    systemctl disable --quiet --now haproxy
    may_fail systemctl reset-failed haproxy || true
  fi
  configure_load_balancer
}

configure_load_balancer() {
  load_balancer_files write
  failover_script | write /etc/hakube/api-failover.sh 0755
  haproxy_may_connect || setsebool -P haproxy_connect_any=1
  systemctl daemon-reload
  systemctl enable --quiet hakube-api-proxy
  systemctl restart hakube-api-proxy
}
