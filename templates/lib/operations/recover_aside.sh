# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Moves the old etcd data on a master aside. The cluster was recovered from the data of another master, and `hakube
# install` then adds a new member here. run.json contains the name of the recovered etcd cluster (`token`).

use operations/parts/etcd_data.sh

recover_aside_steps() {
  step aside 120 old_data_is_moved  move_old_data
}

# If the old data has been moved already, the data that is here now belongs to the new member.
old_data_is_moved() {
  if [ -d "$(old_data_directory)/member" ]; then return 0; fi
  [ ! -d "$data/member" ] || die 'the old etcd data has not been moved aside yet'
  etcd_is_stopped
}

move_old_data() {
  stop_etcd
  move_data_aside
}
