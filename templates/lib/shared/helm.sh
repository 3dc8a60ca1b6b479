# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Helm is not installed. A master downloads it when it needs it.

download_helm() { # DIRECTORY
  local architecture name
  architecture=$(uname --machine | sed 's/x86_64/amd64/; s/aarch64/arm64/') name=helm-v$helm_version-linux-$architecture
  download "$helm_releases/$name.tar.gz" "$1/helm.tar.gz" "${helm_curl[@]}"
  printf '%s  %s\n' "${helm_sha256[$architecture]}" "$1/helm.tar.gz" | sha256sum --check --quiet ||
    die "the downloaded $name.tar.gz does not have the expected checksum"
  tar --extract --gzip --no-same-owner --strip-components=1 --directory="$1" --file="$1/helm.tar.gz"
}
