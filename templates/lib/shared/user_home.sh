# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Working in the home directory of a user

# user_home USER: prints the user's home directory
user_home() {
  local entry
  entry=$(getent passwd "$1") || die "$node_name has no user $1"
  cut --delimiter=: --fields=6 <<<"$entry"
}

# as_user USER COMMAND...: runs a command as this user. Everything in a home directory happens this way, because a
# symbolic link there could lead root to any other file. On NFS, root may not even write there.
as_user() { setpriv --reuid="$(id --user "$1")" --regid="$(id --group "$1")" --init-groups "${@:2}"; }
