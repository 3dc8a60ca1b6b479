# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Downloads use the site's proxy. kubeadm, kubectl and etcdctl do not: they only talk to the cluster.

# download URL FILE [CURL-OPTION...]
download() { retry_for 120 download_once "$@"; }

download_once() {
  "${through_proxy[@]}" curl --fail --silent --show-error --location --proto '=http,https' \
    --connect-timeout 10 --max-time 600 "${@:3}" --output "$2" "$1"
}

repository_location() { echo "$2"; } # NAME URL
