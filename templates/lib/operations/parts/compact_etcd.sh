# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Dropping the old revisions in etcd

member_status() { # FIELD
  etcd_client "$etcd_endpoint" endpoint status --write-out=fields | awk -v field="\"$1\"" '$1 == field { print $3 }'
}

# API servers do this every five minutes, but they have to write for it.
compact_etcd() {
  local revision output
  revision=$(member_status Revision)
  output=$(etcd_client "$etcd_endpoint" compact --physical --command-timeout=10m "$revision" 2>&1) ||
    [[ $output == *'has been compacted'* ]] || die "$output"
}
