# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Puts the old etcd data back on a master and starts it again, because another master could not replace its data. No
# restored etcd has started yet. run.json contains the name of the restore (`token`).

use operations/parts/etcd_data.sh

restore_undo_steps() {
  step data  120 old_data_is_back    put_old_data_back
  step start 120 old_etcd_is_enabled start_old_etcd
}

old_data_is_back() {
  [ ! -d "$(old_data_directory)/member" ] || die 'the old etcd data has not been put back yet'
  if in_new_shell data_is_restored 2>/dev/null; then die 'the restored data is still here'; fi
}

# The restored data can be deleted: it comes from a snapshot, and etcd has not used it yet.
put_old_data_back() {
  local old
  old=$(old_data_directory)
  if in_new_shell data_is_restored 2>/dev/null; then rm -r "$data/member" /etc/etcd/initial-cluster.env; fi
  if [ ! -d "$old/member" ]; then return 0; fi # this machine had no data
  if [ -f "$old/initial-cluster.env" ]; then cp "$old/initial-cluster.env" /etc/etcd/; fi
  mv --no-target-directory "$old/member" "$data/member"
  sync
  rm -r "$old"
}

old_etcd_is_enabled() {
  [ ! -d "$data/member" ] || systemctl is-enabled --quiet etcd || die 'etcd is not enabled'
  [ ! -e /etc/kubernetes/kubelet.conf ] || systemctl is-active --quiet kubelet || die 'the kubelet is not running'
}

# Does not wait for quorum, because the old cluster may have lost it before.
start_old_etcd() {
  if [ -d "$data/member" ]; then
    systemctl enable --quiet etcd
    systemctl start --no-block etcd
  fi
  if [ -e /etc/kubernetes/kubelet.conf ]; then systemctl start kubelet; fi
}
