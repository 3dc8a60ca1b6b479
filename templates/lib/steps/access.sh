# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# access: installs the cluster's SSH key for this node. Only the installer knows which user it logged in with.

login_user_has_access() {
  local user
  user=$(decision loginUser)
  key_is_authorized "$user" "$login_key" || keys_are_read_only "$user"
}

give_login_user_access() { authorize_key "$(decision loginUser)" "$login_key"; }

# If the user may not change the file, the installation continues, because the user's own SSH key keeps working.
keys_are_read_only() { # USER
  local home path
  home=$(user_home "$1")
  if [ ! -e "$home" ]; then return 1; fi
  path=$home/.ssh/authorized_keys
  until [ "$path" = "$home" ] || as_user "$1" test -e "$path"; do path=${path%/*}; done
  # The program `test` of Ubuntu 26.04 ignores that a file system is read-only. That of bash does not.
  # shellcheck disable=SC2016 # expanded by the inner shell
  if as_user "$1" /bin/bash -c '[ -w "$1" ]' - "$path"; then return 1; fi
  echo "$1 may not write to $path, so $1 does not get the cluster's SSH key: hakube can only log in with your own" >&2
}
