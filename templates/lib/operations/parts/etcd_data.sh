# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Replacing etcd's data. New and old data are kept on the same file system, so that every change is a
# rename.

# shellcheck disable=SC2034 # for other files
readonly data=/var/lib/etcd snapshots=/var/lib/hakube/snapshots

# Prints the name of the new etcd cluster. Members of the old cluster do not know it and cannot interfere.
token() { decision token; }

# Prints the directory for the member's old data. Nothing is deleted.
old_data_directory() { echo "$data/before-$(token)"; }

data_is_restored() {
  [ -d $data/member ] || die 'there is no etcd data on this machine'
  grep --quiet --line-regexp "ETCD_INITIAL_CLUSTER_TOKEN=$(token)" /etc/etcd/initial-cluster.env ||
    die "the etcd data on this machine is not from the restore $(token)"
}

# Disabled too: after a reboot, etcd must start neither with outdated data nor without data, which would be a
# new cluster.
stop_etcd() {
  if [ -e /etc/systemd/system/etcd.service ]; then systemctl disable --quiet --now etcd; fi
}

etcd_is_stopped() {
  case $(systemctl show --property=ActiveState --value etcd) in
    inactive | failed) ;;
    *) die 'etcd is still running' ;;
  esac
  if systemctl is-enabled --quiet etcd 2>/dev/null; then die 'etcd would start at boot'; fi
}

# A rename takes no space and no time. If there is old data already, it gets a number.
move_data_aside() {
  if [ ! -d $data/member ]; then return 0; fi
  mkdir -p "$(old_data_directory)"
  if [ -f /etc/etcd/initial-cluster.env ]; then cp /etc/etcd/initial-cluster.env "$(old_data_directory)/"; fi
  mv --no-target-directory --backup=numbered $data/member "$(old_data_directory)/member"
  echo "the old etcd data is now in $(old_data_directory)"
}
