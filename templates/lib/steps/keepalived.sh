<% if (it.definition.loadBalancer.type === "keepalived") { -%>
<% const check = it.nodePaths.keepalivedCheck[it.node.packageManager]; -%>
<% const others = it.definition.masters.filter(({ nodeName }) => nodeName !== it.node.nodeName); -%>
# ---------------------------------------------------------------------------------------------------------
# load-balancer: keepalived moves the virtual IP of the API servers between the masters (VRRP). A master
# with a ready API server takes precedence. If no API server is ready, one of the masters still holds the
# address.

readonly virtual_address=<%= it.definition.masterLoadBalancerAddress.host %> virtual_router_id=<%= it.definition.loadBalancer.virtualRouterId %>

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
  script "<%= check %>"
  interval 2
  timeout 6
  fall 2
  rise 2
  weight 50
}
vrrp_script may_hold {
  script "<%= check %> may-hold"
  interval 2
  timeout 60
  fall 3
  rise 1
}
vrrp_instance api {
  state BACKUP
  interface $(ip -oneline -4 address show to $private_ip | awk '{ print $2; exit }')
  virtual_router_id $virtual_router_id
  priority 100
  advert_int 1
<% if (others.length > 0) { -%>
  # Many networks drop multicast, so each master sends its messages directly to the others.
  unicast_src_ip $private_ip
  unicast_peer {
<% for (const { privateIP } of others) { -%>
    <%= privateIP %>
<% } -%>
  }
<% } -%>
<% if (it.definition.loadBalancer.interface) { -%>
  track_interface {
    $interface
  }
<% } -%>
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

# keepalived_check: prints the script that keepalived runs as its check
keepalived_check() {
  cat <<END
#!/bin/sh
# Written by hakube. Succeeds if the API server of this master is ready, which includes its etcd. A busy one may answer late.
is_ready() { curl --silent --fail --output /dev/null --max-time 5 --noproxy '*' --cacert /etc/kubernetes/pki/ca.crt "https://\$1:6443/readyz"; }
if is_ready $private_ip; then exit 0; fi
if [ "\$1" != may-hold ]; then exit 1; fi
# With may-hold, it fails only if this master has joined, and another one is ready.
if [ ! -e /etc/kubernetes/kubelet.conf ]; then exit 0; fi
<% for (const { privateIP } of others) { -%>
if is_ready <%= privateIP %>; then exit 1; fi
<% } -%>
exit 0
END
}

# virtual_interface: prints the interface whose network contains the virtual IP
virtual_interface() {
<% if (it.definition.loadBalancer.interface) { -%>
  local interface=<%= it.sh(it.definition.loadBalancer.interface) %>
<% } else { -%>
  local interface
  interface=$(ip -oneline -4 address show to $private_ip | awk '{ print $2; exit }')
<% } -%>
  # The address must be on a directly connected network: VRRP does not pass routers. On the master that
  # holds it, the route is local.
  ip -4 route show match $virtual_address dev "$interface" scope link | grep . >/dev/null ||
    die "$virtual_address is not in a network of the interface $interface"
  echo "$interface"
}

load_balancer_runs() {
  keepalived_configuration | file_matches /etc/keepalived/keepalived.conf 0644
  keepalived_check | file_matches <%= check %> 0755
  systemctl is-active keepalived
  systemctl is-enabled keepalived
  has_loaded keepalived /etc/keepalived/keepalived.conf
}

start_load_balancer() {
  local configuration
<% if (it.steps !== "load_balancer") { -%>
  install_from_distribution keepalived
<% } -%>
  keepalived_check | write <%= check %> 0755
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

<% } else if (it.definition.loadBalancer.type === "local") { -%>
# ---------------------------------------------------------------------------------------------------------
# load-balancer: haproxy on this node forwards to API servers that are ready. If a master fails,
# hakube-api-failover moves the pods of this node to the others.

load_balancer_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("load-balancer") }) -%>
  "$1" <%= it.nodePaths.apiFailoverScript %> 0755 <<'END_OF_SCRIPT'
<%~ include("@api_failover", it) -%>
END_OF_SCRIPT
}

<% if (it.node.packageManager === "dnf") { -%>
# SELinux lets haproxy use only a few ports, unless this setting is on.
haproxy_may_connect() { ! selinuxenabled 2>/dev/null || getsebool haproxy_connect_any | grep --quiet 'on$'; }

<% } -%>
load_balancer_runs() {
  load_balancer_files file_matches
<% if (it.node.packageManager === "dnf") { -%>
  haproxy_may_connect || die 'SELinux does not let haproxy connect to the API servers'
<% } -%>
  systemctl is-enabled hakube-api-proxy
  systemctl is-active hakube-api-proxy
  has_loaded hakube-api-proxy <%= it.filesOf("load-balancer").map(({ path }) => path).join(" ") %>
  command -v nft || die 'nftables is not installed; hakube install adds it'
  systemctl is-active hakube-api-failover
  has_loaded hakube-api-failover <%= it.nodePaths.apiFailoverScript %>
}

start_load_balancer() {
<% if (it.steps !== "load_balancer") { -%>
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
<% } -%>
  load_balancer_files write
<% if (it.node.packageManager === "dnf") { -%>
  haproxy_may_connect || setsebool -P haproxy_connect_any=1
<% } -%>
  systemctl daemon-reload
  systemctl enable --quiet hakube-api-proxy
  systemctl restart hakube-api-proxy
}

<% } -%>
<% if (it.definition.loadBalancer.type !== "external") { -%>
# ---------------------------------------------------------------------------------------------------------
# known-masters: an annotation of this node shows which masters its load balancer knows. `hakube status`
# compares them with the definition.

readonly known_masters=<%= it.definition.masters.map(({ privateIP }) => privateIP).join(",") %>

<% if (it.steps === "load_balancer" || !it.isMaster) { -%>
kubectl_node() { kubectl --kubeconfig=/etc/kubernetes/kubelet.conf --request-timeout=20s "$@"; }

<% } -%>
known_masters_are_reported() {
  [ "$(kubectl_node get node $node_name --output='jsonpath={.metadata.annotations.hakube/masters}')" = $known_masters ]
}

report_known_masters() {
  # The load balancer may have just started.
  wait_for 60 'the API server' kubectl_node annotate --overwrite node $node_name hakube/masters=$known_masters
}

<% } -%>
