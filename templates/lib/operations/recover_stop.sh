# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Stops and disables etcd, which has lost quorum, on a master. The cluster is recovered from the data of one master,
# and no other master may continue the old one. run.json contains the name of the recovered etcd cluster (`token`).

use operations/parts/etcd_data.sh

recover_stop_steps() {
  step stop 300 stopped_or_restored  stop_etcd
}

# If an interrupted run has already recovered the data, what runs here is the recovered cluster.
stopped_or_restored() {
  if in_new_shell data_is_restored 2>/dev/null; then return 0; fi
  etcd_is_stopped
}
