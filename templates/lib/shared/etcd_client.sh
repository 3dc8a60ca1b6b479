# shellcheck shell=bash
# Asking etcd

# shellcheck disable=SC2034 # for other files
readonly etcd_endpoint=https://127.0.0.1:2379

# etcd_client ENDPOINTS ARGUMENT...: runs etcdctl with this master's certificate. It asks only members that can
# read, because a learner refuses most requests, and etcdctl does not try the next member then.
etcd_client() {
  local endpoints=$1
  if [[ $1 == *,* ]]; then endpoints=$(readable_endpoints "$1"); fi
  /usr/local/bin/etcdctl --endpoints="${endpoints:-$1}" --command-timeout=10s --cacert=/etc/etcd/pki/ca.crt \
    --cert=/etc/etcd/pki/server.crt --key=/etc/etcd/pki/server.key "${@:2}"
}

# readable_endpoints ENDPOINTS: asks all endpoints at once, and prints those that answer within two seconds
readable_endpoints() {
  local endpoint
  for endpoint in ${1//,/ }; do
    if etcd_client "$endpoint" get health --command-timeout=2s >/dev/null 2>&1; then echo "$endpoint"; fi &
  done | paste --serial --delimiters=,
}

# list_members ENDPOINTS: prints a line for each etcd member: ID, whether it is a learner, peer URL, client URL
# and name, separated by tabs. `-` means that the member has not started yet. Each master chooses its own name
# and URLs, but etcdctl quotes them, so they cannot look like another field or member.
list_members() {
  local id rest
  etcd_client "$1" member list --write-out=fields | awk '
    { value = substr($0, index($0, " : ") + 3); gsub(/^"|"$/, "", value); if (value == "") value = "-" }
    /^"ID"/ { id = value; client = "-" }
    /^"Name"/ { name = value }
    /^"PeerURL"/ { peer = value }
    /^"ClientURL"/ { client = value }
    /^"IsLearner"/ { printf "%s\t%s\t%s\t%s\t%s\n", id, value, peer, client, name }' |
    while IFS=$'\t' read -r id rest; do printf '%x\t%s\n' "$id" "$rest"; done
}

# members_are_healthy ENDPOINTS: succeeds if each member can read, which needs quorum. It reads the same key as
# `etcdctl endpoint health`, which also fails if etcd is full.
members_are_healthy() {
  local endpoint
  for endpoint in ${1//,/ }; do etcd_client "$endpoint" get health || return 1; done
}
