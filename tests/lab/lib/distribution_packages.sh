# shellcheck shell=bash
# Packages of the distribution itself, for the site's mirror and for images

# fetch_distribution_packages DIRECTORY PACKAGES [SOURCE]: downloads the packages that the machines' base system does
# not have, their dependencies, and the original source code of another package
fetch_distribution_packages() {
  local made_of
  made_of="$(<"$base.recipe") $2 ${3:-}"
  [ "$(cat "$1/.made-of" 2>/dev/null)" != "$made_of" ] || return 0
  rm -rf "$1.new"
  mkdir "$1.new"
  unshare --mount "$lab/lib/download-packages" "$base" "$1.new" "$2" "${3:-}" >"$1.log" 2>&1 ||
    die "downloading the packages failed; see $1.log: $(tail -1 "$1.log")"
  echo "$made_of" >"$1.new/.made-of"
  rm -rf "$1"
  mv "$1.new" "$1"
}

# system_with PACKAGES DIRECTORY: copies the machines' base system, adds the packages in a directory, and removes what
# containers do not need
system_with() {
  local package
  mkdir "$2"
  cp --archive "$base/." "$2" # the base system may be a link
  for package in "$1"/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink --directory="$2"
  done
  rm -rf "${2:?}"/{boot,etc/systemd,usr/lib/{modules,systemd,udev},usr/share/{doc,i18n,info,locale,man},var/lib/{apt,dpkg}}
}

# fetch_runc: takes the distribution's runc, because that of conda-forge needs a newer libseccomp than the machines have
fetch_runc() {
  local debs=$cache/prebuilt/debs
  fetch_distribution_packages "$debs" runc
  dpkg-deb --extract "$debs"/runc_*.deb "$debs/unpacked"
  install "$(find "$debs/unpacked" -type f -path '*bin/runc')" "$tools_bin/runc"
}
