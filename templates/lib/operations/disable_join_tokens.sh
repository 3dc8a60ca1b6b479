# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Removes the permissions of join tokens from the cluster, because a restore has brought them back. Runs on one
# master.

disable_join_tokens_steps() {
  step join-tokens 180 join_tokens_are_disabled disable_restored_tokens
}

# An API server that has just started refuses requests until it has loaded its authorization rules.
disable_restored_tokens() { retry_for 120 disable_join_tokens; }
