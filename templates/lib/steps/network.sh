<% if (it.network) { -%>
# ---------------------------------------------------------------------------------------------------------
# network: installs the pod network. The first master to get here does it once for the whole cluster.
<% if (it.network.kind === "bundled") { -%>
# Provider: <%= it.definition.hooks.networkProvider.reference %>

<%~ include("@hooks/network/bundled", it) -%>
<% } else { -%>
# Provider: <%= it.definition.hooks.networkProvider.reference %>, from the cluster definition

# hakube cannot check what this script installs, so a key in etcd records that it ran.
network_is_applied() { etcd_client $etcd_endpoint get --keys-only /hakube/network | grep .; }

apply_network_once() {
  KUBECONFIG=$admin_conf network_provider
  etcd_client $etcd_endpoint put /hakube/network applied
}

# Runs in a subshell, so that the script may call `exit`.
network_provider() (
<%~ include("@steps/hook_text", { ...it, hook: it.definition.hooks.networkProvider }) -%>
)
<% } -%>

apply_network() {
  etcd_client $etcd_endpoint lock --ttl=60 /hakube/locks/network /bin/bash "$script" apply_network_if_missing
}

# Called while holding the lock. Another master may have been faster.
apply_network_if_missing() { may_fail /bin/bash "$script" network_is_applied || apply_network_once; }

<% } -%>
