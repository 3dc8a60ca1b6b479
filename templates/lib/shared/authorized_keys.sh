# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# The cluster's SSH keys in authorized_keys. Their lines end with `hakube CLUSTER NODE`.

key_is_authorized() { # USER LINE
  local home
  home=$(user_home "$1")
  as_user "$1" grep --quiet --fixed-strings --line-regexp "$2" "$home/.ssh/authorized_keys"
}

# authorize_key USER LINE: adds a line to the user's authorized_keys, unless it is there
authorize_key() {
  local home keys
  home=$(user_home "$1")
  keys=$home/.ssh/authorized_keys
  if [ ! -e "$home" ]; then install --directory --mode=0700 --owner="$1" --group="$(id --group "$1")" "$home"; fi
  as_user "$1" install --directory --mode=0700 "${keys%/*}"
  as_user "$1" touch "$keys"
  as_user "$1" chmod 0600 "$keys"
  if key_is_authorized "$1" "$2"; then return 0; fi
  # Without a line feed at the end of the file, the new key would become part of its last line.
  if [ -n "$(as_user "$1" tail --bytes=1 "$keys")" ]; then echo | as_user "$1" tee --append "$keys" >/dev/null; fi
  printf '%s\n' "$2" | as_user "$1" tee --append "$keys" >/dev/null
  # With SELinux, sshd only reads files that have the right label.
  if type restorecon >/dev/null 2>&1; then restorecon -R "${keys%/*}"; fi
}
