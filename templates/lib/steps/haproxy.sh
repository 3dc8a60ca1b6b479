# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# load-balancer: haproxy on this node forwards to API servers that are ready. If a master fails,
# hakube-api-failover moves the pods of this node to the others.

# If the key `host` installs haproxy, its service is the user's. So that step has to come first.
if ! declare -F host_settings_files >/dev/null; then later_packages+=(haproxy nftables); fi

failover_script() { service_script api_failover.sh role service_ip pod_network network_name master_names master_addresses; }

# SELinux lets haproxy use only a few ports, unless this setting is on.
haproxy_may_connect() {
  [ "$package_manager" != dnf ] || ! selinuxenabled 2>/dev/null || [[ $(getsebool haproxy_connect_any) == *on ]]
}

load_balancer_runs() {
  proxy_is_current
  systemctl is-enabled hakube-api-proxy
  haproxy_may_connect || die 'SELinux does not let haproxy connect to the API servers'
  command -v nft || die 'nftables is not installed; hakube install adds it'
  failover_is_current
}

proxy_is_current() {
  load_balancer_files proxy_file_matches
  systemctl is-active hakube-api-proxy
  has_loaded hakube-api-proxy /etc/hakube/api-proxy.cfg /etc/systemd/system/hakube-api-proxy.service
}

proxy_file_matches() { if [[ $1 == *api-proxy* ]]; then file_matches "$@"; fi; } # FILE MODE

failover_is_current() {
  load_balancer_files file_matches
  failover_script | file_matches /etc/hakube/api-failover.sh 0755
  systemctl is-active hakube-api-failover
  has_loaded hakube-api-failover /etc/hakube/api-failover.sh /etc/systemd/system/hakube-api-failover.service
}

start_load_balancer() {
  without_haproxy_service install_from_distribution haproxy nftables
  configure_load_balancer
}

# without_haproxy_service COMMAND...: runs a command that installs haproxy. The package starts a service that has nothing
# to do. If the machine has that service already, it belongs to the user, and stays as it is.
without_haproxy_service() {
  if systemctl cat haproxy >/dev/null 2>&1; then
    "$@"
  else
    "$@"
    systemctl disable --quiet --no-reload --now haproxy
    may_fail systemctl reset-failed haproxy || true
  fi
}

# A restart of haproxy ends this node's connections to the API, so it needs a reason. The failover restarts with it.
configure_load_balancer() {
  local outdated=''
  if ! may_fail in_new_shell proxy_is_current; then
    outdated=hakube-api-proxy
  elif ! may_fail in_new_shell failover_is_current; then
    outdated=hakube-api-failover
  fi
  load_balancer_files write_if_changed
  failover_script | write_if_changed /etc/hakube/api-failover.sh 0755
  haproxy_may_connect || setsebool -P haproxy_connect_any=1
  enable_unit hakube-api-proxy
  if [ -n "$outdated" ]; then systemctl restart "$outdated"; fi
}

# write_if_changed FILE MODE: a file with the same text keeps its modification time, which has_loaded compares
write_if_changed() {
  local text
  text=$(cat)
  if cmp --silent - "$1" <<<"$text"; then chmod "$2" "$1"; else write "$@" <<<"$text"; fi
}
