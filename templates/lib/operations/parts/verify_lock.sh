# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Only one verification at a time, on any master: two would use and delete each other's pods.

readonly lock=/hakube/locks/verify

# The lock is a lease. etcdctl holds it during this run, and it expires a minute after etcdctl exits. Its
# value is the user who started the run.
take_lock() {
  local end process holder reported='' key
  end=$(in_seconds 600)
  # Runs etcdctl directly. A function in the background would be a subshell, and killing that would leave
  # etcdctl running.
  /usr/local/bin/etcdctl --endpoints="$etcd_endpoint" --cacert=/etc/etcd/pki/ca.crt \
    --cert=/etc/etcd/pki/server.crt --key=/etc/etcd/pki/server.key lock --ttl=60 $lock >"$bundle/lock" &
  process=$!
  echo $process >"$bundle/lock-process"
  until [ -s "$bundle/lock" ]; do
    kill -0 $process 2>/dev/null || die 'etcd did not grant the lock: see hakube status'
    holder=$(lock_holder) || holder=$reported # try again
    if has_passed "$end"; then
      release_lock
      die "another verification, started by ${holder:-an unknown user}, is still running after ten minutes: try again later"
    fi
    if [ -n "$holder" ] && [ "$holder" != "$reported" ]; then report_fact waiting "$holder"; fi
    reported=$holder
    sleep 0.5
  done
  read -r key <"$bundle/lock"
  etcd_client "$etcd_endpoint" put --ignore-lease "$key" "$(decision startedBy)" >/dev/null
}

# Prints the user who has the lock, which is the oldest key. Replaces characters that JSON would have to
# escape.
lock_holder() {
  etcd_client "$etcd_endpoint" get --prefix $lock/ --sort-by=CREATE --order=ASCEND --limit=1 --print-value-only |
    tr --complement '[:alnum:]@._\n-' _
}

# The lock may be lost already, for example if etcd was down for a minute.
release_lock() { kill "$(<"$bundle/lock-process")" 2>/dev/null || true; }
