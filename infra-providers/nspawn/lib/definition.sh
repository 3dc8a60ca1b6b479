# shellcheck shell=bash
# Prints a cluster definition for the existing machines, as input for `hakube render`.

# definition [--mirrors FILE]: FILE contains the value of `mirrors`
definition() {
  local masters workers mirrors=''
  if [ "${1:-}" = --mirrors ]; then
    mirrors=${2:-}
    [ -f "$mirrors" ] || die "--mirrors needs a file, but \"$mirrors\" is not one"
    shift 2
  fi
  [ $# = 0 ] || die "unknown argument for definition: $1"
  mapfile -t masters < <(master_names)
  mapfile -t workers < <(worker_names)
  [ ${#masters[@]} -gt 0 ] || die 'there are no masters yet: run machines up'
  cat <<END_OF_JSON
{
  "clusterName": "$name",
  "masterLoadBalancerAddress": "$balancer:6443",
  "podNetworkCIDR": "10.244.0.0/16",
  "sshLoginUser": "ubuntu",$(login_key)
  "masters": [
$(print_nodes "${masters[@]}")
  ],
  "workers": [
$(print_nodes "${workers[@]}")
  ]$(print_mirrors "$mirrors")$(print_exceptions)
}
END_OF_JSON
}

print_nodes() {
  local node separator=''
  for node; do
    printf '%s    { "nodeName": "%s", "privateIP": "%s", "sshHostKey": "%s" }' "$separator" "$node" "$(address_of "$node")" "$(host_key "$node")"
    separator=$',\n'
  done
}

host_key() { cut -d' ' -f1,2 "$machines/$1/upper/etc/ssh/ssh_host_ed25519_key.pub"; }

# login_key: prints the private key if it is next to the given public key. Otherwise the SSH agent must
# have it.
login_key() {
  local key
  key=$(cat "$dir/login-key" 2>/dev/null) || return 0
  [[ ! -f $key || $key == *[\"\\]* ]] || printf '\n  "sshLoginKey": "%s",' "$key"
}

print_mirrors() {
  [ -z "$1" ] || printf ',\n  "mirrors": %s' "$(sed '2,$s/^/  /' "$1")"
}

# print_exceptions: prints settings that only machines on one host need
print_exceptions() {
  local ignored='' kubelet='' checks=() reasons=''
  if ! has_cgroup_v2; then
    kubelet=',
      // This host only has cgroup v1. Servers have cgroup v2.
      "failCgroupV1": false'
  fi
  if ! has_cgroup_v2 || { [ ! -f "$kernel_config" ] && [ ! -e /proc/config.gz ]; }; then
    checks+=('"SystemVerification"')
    reasons+=$'\n    // kubeadm does not accept cgroup v1, and needs the kernel configuration of this host.'
  fi
  if [ "$(nproc)" = 1 ]; then
    checks+=('"NumCPU"')
    reasons+=$'\n    // This host has one processor. kubeadm wants two.'
  fi
  if [ ${#checks[@]} -gt 0 ]; then
    ignored=",$reasons
    \"ignorePreflightErrors\": [$(IFS=, && echo "${checks[*]}")]"
  fi
  cat <<END_OF_JSON
,
  "kubeadm": {
    "kubeletConfiguration": {
      // All machines use the disk of this host. By default, no pods start if it is 85 % full.
      "evictionHard": { "memory.available": "100Mi", "nodefs.available": "1Gi", "imagefs.available": "1Gi" }$kubelet
    }$ignored
  }
END_OF_JSON
}
