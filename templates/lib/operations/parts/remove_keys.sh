# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Matches the cluster's SSH key for this node, also if it was installed for another cluster. The keys of other
# nodes stay, because nodes may share home directories.
readonly cluster_key="ssh-ed25519 [^ ]* hakube [^ ]* $node_name\$"

# Prints `USER:HOME` for all users whose authorized_keys contain such a key. The login user may have changed
# since the installation.
users_with_cluster_keys() {
  local user home
  { getent passwd "$(decision loginUser)" || true; getent passwd; } | sort --unique |
    while IFS=: read -r user _ _ _ _ home _; do
      # A named pipe would never end.
      if as_user "$user" grep --devices=skip --quiet --no-messages "$cluster_key" "$home/.ssh/authorized_keys"; then
        echo "$user:$home"
      fi
    done
}

# cluster_keys_are_gone [LINE]: fails the step if there is another key than this one
cluster_keys_are_gone() {
  local users user home
  users=$(users_with_cluster_keys)
  while IFS=: read -r user home; do
    if [ -n "$user" ] && as_user "$user" grep "$cluster_key" "$home/.ssh/authorized_keys" |
      grep --invert-match --fixed-strings --line-regexp --regexp="${1-}" >&2; then
      die "$home/.ssh/authorized_keys still contains an SSH key of the cluster"
    fi
  done <<<"$users"
}

# remove_cluster_keys [LINE]: removes all such keys, except for this one
remove_cluster_keys() {
  local user home
  users_with_cluster_keys | while IFS=: read -r user home; do
    as_user "$user" sed --in-place --follow-symlinks "\|^${1-}\$|!{/$cluster_key/d}" "$home/.ssh/authorized_keys"
  done
}
