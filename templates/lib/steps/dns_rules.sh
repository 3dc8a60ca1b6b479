# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# dns-rules: the two pods of CoreDNS run on different nodes. kubeadm drops these rules in each upgrade.

# A cluster may have another DNS server, or its own rules.
dns_has_rules() {
  local found
  found=$(kubectl_admin --namespace=kube-system get deployment coredns --ignore-not-found \
    --output='jsonpath={.metadata.name}{.spec.template.spec.topologySpreadConstraints}')
  [ "$found" != coredns ] || die 'CoreDNS has no rules that spread its pods'
}

add_dns_rules() {
  control_plane_files write
  kubectl_admin --namespace=kube-system patch deployment coredns --patch-file=/etc/hakube/coredns-patch.yaml
}
