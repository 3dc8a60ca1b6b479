# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# snapshots: a timer that backs up etcd to S3

later_packages+=(age)

# snapshot_script: prints the script that the timer starts
snapshot_script() {
  service_script scheduled_snapshot.sh cluster_name node_name bucket bucket_lists \
    snapshots_kept snapshot_seconds snapshot_recipient snapshot_patience
}

readonly newest_snapshot=/var/lib/hakube/backup/newest

snapshots_are_scheduled() {
  [ -n "$(installed_version age)" ] || die 'age is not installed'
  snapshot_files file_matches
  snapshot_secrets secret_is_installed
  snapshot_script | file_matches /etc/hakube/snapshot.sh 0755
  systemctl is-enabled hakube-snapshot.timer
  systemctl is-active hakube-snapshot.timer
  [ -e $newest_snapshot ] || die 'the backup has not succeeded yet'
}

schedule_snapshots() {
  dpkg --compare-versions "$(installed_version curl)" ge 7.88 ||
    die 'the curl of this system cannot sign uploads to S3: use Debian 12, Ubuntu 24.04 or newer, or remove snapshots from the definition'
  install_from_distribution age
  rm -f $newest_snapshot # it may be from another bucket
  snapshot_files write
  snapshot_secrets install_secret
  snapshot_script | write /etc/hakube/snapshot.sh 0755
  enable_unit hakube-snapshot.timer
  systemctl restart hakube-snapshot.timer
  # With a wrong setting, this step must fail. If the bucket has no snapshot yet, the first master takes one.
  /etc/hakube/snapshot.sh
  systemctl reset-failed hakube-snapshot 2>/dev/null || true # it is not loaded if it has never run
}
