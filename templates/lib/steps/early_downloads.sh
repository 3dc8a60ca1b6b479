# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Part of the step packages: while a new master unpacks its packages, it downloads the files for its later steps. These
# steps check the files. If a download has failed, they repeat it, and report the reason.

start_early_downloads() {
  if [ -x /usr/local/bin/etcd ] || [ ! -d "$bundle" ]; then return 0; fi
  download_early "$(etcd_url)" "${etcd_curl[@]}"
  if_listed download_network_early
}

# The lock is taken before this function returns, and is held until the download ends.
download_early() { # URL [CURL-OPTION...]
  local file
  file=$(early_download "$1")
  {
    flock 9
    { download_once "$1" "$file.part" "${@:2}" && mv "$file.part" "$file"; } >/dev/null 2>&1 &
    disown
  } 9>"$file.lock"
}

# take_download URL FILE [CURL-OPTION...]: like download, but takes the file of an early download if there is one
take_download() {
  local file
  file=$(early_download "$1")
  if [ -e "$file.lock" ] && flock "$file.lock" test -e "$file"; then mv "$file" "$2"; else download "$@"; fi
}

# The bundle is deleted at the end of the run, so no file is left, and none is old.
early_download() { echo "$bundle/download-$(sha256sum <<<"$1" | head --bytes=16)"; } # URL
