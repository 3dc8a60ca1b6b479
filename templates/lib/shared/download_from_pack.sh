# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Replaces download.sh if the definition has a pack: everything comes from the masters. A URL names its place in the pack.

# download URL FILE
download() { retry_for 120 download_once "$@"; }

download_once() {
  local path url
  path=$(path_in_pack "$1")
  for url in $(pack_urls); do
    if ask_mirror --output "$2" "$url/${path//%/%25}"; then return 0; fi
  done
  echo "no master has $path" >&2
  return 1
}

# path_in_pack URL: prints its host and its path, as pathOf() in src/pack/entries.ts does
path_in_pack() {
  [[ $1 =~ ^(https?)://([^/?#]+)([^?#]*) ]]
  local host=${BASH_REMATCH[2],,}
  if [ "${BASH_REMATCH[1]}" = https ]; then host=${host%:443}; else host=${host%:80}; fi
  echo "${host//[][]/}${BASH_REMATCH[3]%/}"
}

# A master reads its own disk, because it needs the pack to install its web server.
pack_urls() {
  if is_master; then
    echo "file:///var/lib/hakube-mirror/site/$pack_sha256"
  else
    printf "%s/$pack_sha256\n" "${pack_mirrors[@]}"
  fi
}

ask_mirror() { # CURL-ARGUMENT...
  curl --fail --silent --show-error --globoff --noproxy '*' --connect-timeout 3 --speed-limit 1 --speed-time 20 \
    --cacert /etc/hakube/pack/ca.pem --config /etc/hakube/pack/login.curl "$@"
}

# repository_location NAME URL: prints where the package manager finds a repository. It tries the masters in their order.
repository_location() {
  if [ "$package_manager" = apt ]; then
    echo "mirror+file:/etc/hakube/pack/$1.list"
  else
    pack_urls | sed "s|\$|/$(path_in_pack "$2")/|" | paste --serial --delimiters=' '
  fi
}
