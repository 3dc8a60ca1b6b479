# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Backs up etcd of the cluster to S3 now, without waiting for the timer. Runs on one master.

upload_snapshot_steps() {
  hook snapshot 7200 upload_snapshot
}

upload_snapshot() {
  [ -x /etc/hakube/snapshot.sh ] || die 'snapshots are in the definition, but not on this master yet: run hakube apply'
  /etc/hakube/snapshot.sh now
  note_change
}
