# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Replaces the etcd data on a master with data from a snapshot. The cluster is down until all masters have done this
# and etcd starts again.
#
# run.json contains the name of the restore (`token`), the new members in the format of etcd's --initial-cluster
# (`members`), and the highest revision that clients may have seen (`revisionFloor`).

use operations/parts/etcd_data.sh
use operations/parts/etcd_new_data.sh
use operations/parts/control_plane_stop.sh

restore_data_steps() {
  step new-data 3600 new_data_is_ready    create_new_data
  step stop      300 stopped_or_restored  stop_all
  step data      120 data_is_restored     replace_data
}

# If an interrupted run has already restored the data, what runs here is the restored cluster.
stopped_or_restored() {
  if in_new_shell data_is_restored 2>/dev/null; then return 0; fi
  control_plane_is_stopped
  etcd_is_stopped
}

stop_all() {
  stop_control_plane
  stop_etcd
}

# This takes only a moment. If it is interrupted, the next run continues here.
replace_data() {
  move_data_aside
  write /etc/etcd/initial-cluster.env 0644 <<END
# Written by hakube; etcd reads it only while it has no data.
ETCD_INITIAL_CLUSTER=$(decision members)
ETCD_INITIAL_CLUSTER_STATE=new
ETCD_INITIAL_CLUSTER_TOKEN=$(token)
END
  mv --no-target-directory "$(new_data_directory)/member" "$data/member"
  rmdir "$(new_data_directory)"
  sync
}
