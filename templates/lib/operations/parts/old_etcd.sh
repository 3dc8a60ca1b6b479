# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Prints the directory in which the old etcd waits during a rollback. Its file "complete" is written last.
old_etcd_directory() { echo "/var/lib/hakube/etcd-$etcd_version"; }
