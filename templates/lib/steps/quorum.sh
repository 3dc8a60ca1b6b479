# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# quorum: waits until a read succeeds, which needs a majority of the etcd members

wait_for_quorum() {
  local code=0
  needs=etcd wait_for 60 'etcd to have quorum' in_new_shell has_quorum || code=$?
  if [ $code = 0 ]; then return 0; fi
  assert_known_member
  if [ $code != "$keeps_exiting" ]; then
    code=0
    needs=etcd wait_for 530 'etcd to have quorum' in_new_shell has_quorum || code=$?
  fi
  # Old or damaged data is the usual cause, for example after the machine has returned to a snapshot of its disk.
  if [ $code = "$keeps_exiting" ] && other_members_have_quorum; then
    die "the other masters have quorum, and all data. To replace this member, run hakube reset --rejoin $node_name, then hakube apply"
  fi
  return $code
}

# A learner answers no reads. If an earlier run was interrupted before this member got its vote, it is
# still a learner. It can get its vote as soon as it has caught up.
has_quorum() {
  if etcd_client "$etcd_endpoint" get /hakube/initialised --command-timeout=3s; then return 0; fi
  if [ "$(decision etcd)" = existing ] && [ -n "$other_endpoints" ]; then promote_this_member; fi
  return 1
}

# From now on the installer knows that this cluster exists, and its ID.
report_etcd_cluster() {
  local id
  id=$(etcd_client "$etcd_endpoint" endpoint status --write-out=json | sed -n 's/.*"cluster_id":\([0-9]*\).*/\1/p')
  record "\"event\":\"fact\",\"name\":\"etcdClusterId\",\"value\":\"$id\""
}

# Prints yes or no. If etcd does not answer, it fails: no answer is not "no".
initialized() {
  local key
  key=$(etcd_client "$etcd_endpoint" get --keys-only /hakube/initialised) ||
    die 'etcd did not answer whether the cluster is initialized'
  if [ -n "$key" ]; then echo yes; else echo no; fi
}

cluster_is_initialized() { [ "$(initialized)" = yes ]; }
