# ---------------------------------------------------------------------------------------------------------
# packages: installs containerd and Kubernetes in exactly the defined versions, and holds them

packages_are_installed() {
<% if (it.filesOf("packages").length > 0) { -%>
  package_files file_matches
<% } if (it.secretsOf("packages").length > 0) { -%>
  package_secrets secret_is_installed
<% } -%>
  repositories repository_matches
  is_installed containerd.io $containerd_version
  is_installed kubelet $kubernetes_version
  is_installed kubeadm $kubernetes_version
  is_installed kubectl $kubernetes_version
  systemctl is-enabled --quiet kubelet || die 'the kubelet is not enabled, so it would not start at boot'
}

<% if (it.filesOf("packages").length > 0) { -%>
package_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("packages") }) -%>
}

<% } if (it.secretsOf("packages").length > 0) { -%>
# apt's logins for the site's mirrors. apt needs them for every update of its package lists.
package_secrets() {
<%~ include("@steps/secrets", { ...it, secrets: it.secretsOf("packages") }) -%>
}

<% } -%>
install_packages() {
  assert_same_version containerd.io $containerd_version
  assert_same_version kubelet $kubernetes_version
  assert_same_version kubeadm $kubernetes_version
  assert_same_version kubectl $kubernetes_version
  install_versions "containerd.io=$containerd_version-*" "kubelet=$kubernetes_version-*" \
    "kubeadm=$kubernetes_version-*" "kubectl=$kubernetes_version-*"
  systemctl enable --quiet kubelet
}

# Changing the version is an upgrade, which has to follow an order across nodes. An installation never does
# it.
assert_same_version() { # PACKAGE VERSION
  local version
  version=$(installed_version "$1")
  if [ -n "$version" ] && [[ $version != "$2"-* ]]; then
    die "$1: version $version is installed, but the definition says $2: run hakube apply"
  fi
}

# assert_available PACKAGE=VERSION-*...: waiting does not help if a repository lacks a version
assert_available() {
  local wanted package version versions key
  for wanted; do
    package=${wanted%%=*} version=${wanted#*=} key=kubernetesVersion
    version=${version%-*}
    if [[ $(installed_version "$package") == "$version"-* ]]; then continue; fi
    versions=$(available_versions "$package" | sort --version-sort --unique)
    if grep --quiet --fixed-strings --line-regexp "$version" <<<"$versions"; then continue; fi
    if [ "$package" = containerd.io ]; then key=containerdVersion; fi
    versions=$(tail --lines=12 <<<"$versions" | paste --serial --delimiters=' ')
    die "the repository has no $package $version; set $key in the definition to one that it has: ${versions:-none}"
  done
}

# install_from_distribution PACKAGE...: installs missing packages from the repositories that this machine already uses
install_from_distribution() {
  local package missing=()
  for package; do
    if [ -z "$(installed_version "$package")" ]; then missing+=("$package"); fi
  done
  if [ ${#missing[@]} -gt 0 ]; then install_missing "${missing[@]}"; fi
}

<%~ include(`@steps/${it.node.packageManager}`, it) -%>
# install_key FILE FINGERPRINT URL [CURL-OPTION...]: downloads the key that signs a repository
install_key() {
  local expired
  download "$3" "$1.download" "${@:4}"
  accept_key "$1.download" "$1.checked" "$2" || die "the signing key at $3 does not have the expected fingerprint $2"
  if is_revoked "$1.checked"; then rm "$1.checked" && die "the signing key at $3 has been revoked"; fi
  expired=$(expired_on "$1.checked")
  if [ -n "$expired" ] && ! extend_key "$1.checked" "${@:2}"; then
    rm "$1.checked"
    die "the signing key at $3 expired on $expired, and there is no newer copy; hakube preflight says what to do"
  fi
  mv "$1.checked" "$1"
}

# accept_key DOWNLOAD FILE FINGERPRINT: moves the key from the download into the file, if it is the right one
accept_key() {
  # <%= it.node.packageManager %> must not read the downloaded file, because it also finds keys in text that gpg ignores. So gpg reads
  # the file and writes what it has understood.
  gpg_without_home --import-options import-export --import "$1" | write "$2" 0644 || true
  rm "$1"
  # The key comes from the same server as the packages, so it proves nothing by itself. Its fingerprint is
  # pinned.
  if [ "$(primary_fingerprints "$2")" != "$3" ]; then rm "$2" && return 1; fi
}

# expired_on FILE: prints the date on which the key expired, or nothing
expired_on() {
  local seconds
  seconds=$(gpg_without_home --with-colons --show-keys "$1" | awk -F: '$1 == "pub" && $2 == "e" { print $7 }')
  if [ -n "$seconds" ]; then date --utc --date="@$seconds" +%F; fi
}

is_revoked() { [[ $(gpg_without_home --with-colons --show-keys "$1") == pub:r:* ]]; } # FILE

# extend_key FILE FINGERPRINT URL [CURL-OPTION...]: when Kubernetes extends its key, only the repositories of newer
# releases get the new copy. Its fingerprint is the same.
extend_key() {
  [[ $3 =~ ^(.*/core:/stable:/v1\.)([0-9]+)(/.*)$ ]] || return 1
  local before=${BASH_REMATCH[1]} minor=${BASH_REMATCH[2]} after=${BASH_REMATCH[3]} step url
  for step in {1..9}; do
    url=$before$((minor + step))$after
    if download_once "$url" "$1.download" "${@:4}" 2>/dev/null && accept_key "$1.download" "$1.newer" "$2" &&
      [ -z "$(expired_on "$1.newer")" ] && ! is_revoked "$1.newer"; then
      echo "the signing key at $3 expired on $(expired_on "$1"), so the newer copy at $url is used"
      merge_key "$1.newer" "$1"
      return
    fi
    rm -f "$1.download" "$1.newer"
  done
  return 1
}

# merge_key FROM INTO: keeps the old dates too. apt on Debian 13 checks that the key was valid when it signed.
merge_key() {
  local home
  home=$(mktemp --directory)
  local gpg=(gpg --homedir "$home" --batch --quiet --no-autostart)
  "${gpg[@]}" --import "$2" "$1" && "${gpg[@]}" --export | write "$2" 0644 && rm -r "$home" "$1"
}

key_matches() { # FILE FINGERPRINT
  [ "$(primary_fingerprints "$1")" = "$2" ] || die "$1 does not contain exactly the key $2"
}

# primary_fingerprints FILE: prints the fingerprint of every key in the file
primary_fingerprints() {
  gpg_without_home --with-colons --show-keys "$1" |
    awk -F: '$1 == "pub" { pub = 1 } $1 == "fpr" && pub { print $10; pub = 0 }'
}

# gpg_without_home GPG-OPTION...: runs gpg without the keys and settings of root
gpg_without_home() {
  local home code=0
  home=$(mktemp --directory)
  gpg --homedir "$home" --no-keyring --batch --quiet "$@" || code=$?
  rm -rf "$home"
  return $code
}

