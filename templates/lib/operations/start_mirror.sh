# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Starts the mirror on a master of a running cluster, before other nodes need it.

start_mirror_steps() {
  step mirror 900 mirror_is_usable use_mirrors
}
