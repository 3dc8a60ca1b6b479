# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Replaces the cluster's SSH key on a node. hakube runs this script twice: first to add the new key (`publicKey` in
# run.json), and again to remove the old one (`removeOld`), after it has logged in with the new key.

use operations/parts/remove_keys.sh

ssh_key_steps() {
  step new-key 60 new_key_is_authorized authorize_new_key
  step old-key 60 old_key_is_gone       remove_old_key
}

new_key_is_authorized() { key_is_authorized "$(decision loginUser)" "$(decision publicKey)"; }

authorize_new_key() { authorize_key "$(decision loginUser)" "$(decision publicKey)"; }

old_key_is_gone() { [ "$(decision removeOld)" = no ] || cluster_keys_are_gone "$(decision publicKey)"; }

remove_old_key() { remove_cluster_keys "$(decision publicKey)"; }
