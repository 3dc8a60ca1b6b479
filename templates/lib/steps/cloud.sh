<% const { manager, secret } = it.cloud ?? {}; -%>
<% if (it.cloud) { -%>
# ---------------------------------------------------------------------------------------------------------
# cloud: installs what connects the cluster to the cloud. The first master to get here does it once for the
# whole cluster.

<% if (secret) { -%>
# Stores the masters' /etc/kubernetes/cloud-config as a Secret, so that pods can use it.
cloud_config_is_applied() {
  kubectl_admin --namespace=kube-system get secret <%= secret.name %> --output='jsonpath={.data.<%= secret.key.replaceAll(".", "\\.") %>}' |
    base64 --decode | cmp --silent - /etc/kubernetes/cloud-config
}

# Server-side apply keeps the content out of the Secret's annotations.
apply_cloud_config() {
  kubectl create secret generic <%= secret.name %> --namespace=kube-system --from-file=<%= secret.key %>=/etc/kubernetes/cloud-config \
    --dry-run=client --output=yaml | apply_objects
}

<% } -%>
<% if (manager?.source === "bundled") { -%>
cloud_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("cloud") }) -%>
}

cloud_manager_is_applied() { kubectl_admin --namespace=kube-system get daemonset <%= manager.reference %>-cloud-controller-manager --output=name; }

apply_cloud_manager() {
  cloud_files write
  retry_for 120 kubectl_admin apply --filename=/etc/hakube/cloud/cloud-controller-manager.yaml
}

<% } else if (manager) { -%>
# <%= manager.reference %>, from the cluster definition. hakube cannot check what it installs, so a key in etcd records that it ran.
cloud_manager_is_applied() { etcd_client $etcd_endpoint get --keys-only /hakube/cloud | grep .; }

apply_cloud_manager() {
  KUBECONFIG=$admin_conf cloud_manager
  etcd_client $etcd_endpoint put /hakube/cloud applied
}

# Runs in a subshell, so that the script may call `exit`.
cloud_manager() (
<%~ include("@steps/hook_text", { ...it, hook: manager }) -%>
)

<% } -%>
cloud_is_applied() {
<% if (secret) { -%>
  cloud_config_is_applied
<% } if (manager) { -%>
  cloud_manager_is_applied
<% } -%>
}

apply_cloud() {
  etcd_client $etcd_endpoint lock --ttl=60 /hakube/locks/cloud /bin/bash "$script" apply_cloud_if_missing
}

# Called while holding the lock. Another master may have been faster.
apply_cloud_if_missing() { may_fail /bin/bash "$script" cloud_is_applied || apply_cloud_once; }

apply_cloud_once() {
<% if (secret) { -%>
  apply_cloud_config
<% } if (manager) { -%>
  /bin/bash "$script" cloud_manager_is_applied || apply_cloud_manager
<% } -%>
}

<% } -%>
<% if (it.definition.hooks.cloudProvider) { -%>
# Until the cloud-controller-manager has initialized a node, the node accepts only pods that tolerate its
# taint.
nodes_are_initialized() {
  local waiting
  waiting=$(kubectl_admin get nodes --output='jsonpath={range .items[*]}{.metadata.name}{" "}{.spec.taints[*].key}{"\n"}{end}' |
    awk '/ node\.cloudprovider\.kubernetes\.io\/uninitialized/ { printf " %s", $1 }')
  if [ -n "$waiting" ]; then die "not yet initialized by a cloud-controller-manager:$waiting"; fi
}

<% } -%>
<% if (manager) { -%>
wait_for_cloud() {
  if wait_for 240 'the cloud-controller-manager to initialize all nodes' /bin/bash "$script" nodes_are_initialized; then return 0; fi
<% if (manager.source === "bundled") { -%>
  kubectl_admin --namespace=kube-system get pods --selector=k8s-app=<%= manager.reference %>-cloud-controller-manager --output=wide >&2 || true
  kubectl_admin --namespace=kube-system logs --selector=k8s-app=<%= manager.reference %>-cloud-controller-manager --tail=5 >&2 || true
<% } -%>
  die 'nodes accept no pods before that: check the logs of the cloud-controller-manager, and whether the machines' \
    "may use the cloud's API"
}

<% } -%>
