# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Helm is not installed. A master downloads it when it needs it.

declare -gA packed_helm

download_helm() { # DIRECTORY
  local architecture version sha256
  architecture=$(uname --machine | sed 's/x86_64/amd64/; s/aarch64/arm64/')
  version=$helm_version sha256=${helm_sha256[$architecture]}
  # A pack that an earlier hakube has written has Helm 3.
  if [ -n "${packed_helm[version]-}" ] && ! download_once "$(helm_url)" /dev/null 2>/dev/null; then
    version=${packed_helm[version]} sha256=${packed_helm[$architecture]}
  fi
  download "$(helm_url)" "$1/helm.tar.gz" "${helm_curl[@]}"
  printf '%s  %s\n' "$sha256" "$1/helm.tar.gz" | sha256sum --check --quiet ||
    die "the downloaded $(basename "$(helm_url)") does not have the expected checksum"
  tar --extract --gzip --no-same-owner --strip-components=1 --directory="$1" --file="$1/helm.tar.gz" \
    --wildcards --no-wildcards-match-slash '*/helm'
}

helm_url() { echo "$helm_releases/helm-v$version-linux-$architecture.tar.gz"; }
