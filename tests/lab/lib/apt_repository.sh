# shellcheck shell=bash
# Builds Debian packages from directory trees ($work/NAME), and signed apt repositories from packages.

# Packages must be reproducible, because running machines know their checksums.
export SOURCE_DATE_EPOCH=1700000000

# pack DIRECTORY NAME VERSION FIELDS SUMMARY [POSTINST [PRERM]]: packs $work/NAME into DIRECTORY. FIELDS are further
# lines of the control file. POSTINST is a shell command that runs after the installation, and PRERM before the removal.
pack() {
  local tree=$work/$2
  mkdir -p "$1" "$tree/DEBIAN"
  printf '%s\n' "Package: $2" "Version: $3" "Architecture: $arch" "Maintainer: $signer" \
    'Section: admin' 'Priority: optional' ${4:+"$4"} "Description: $5" >"$tree/DEBIAN/control"
  if [ -d "$tree/etc" ]; then # dpkg preserves an administrator's changes to these files
    (cd "$tree" && find etc -type f -printf '/%p\n') >"$tree/DEBIAN/conffiles"
  fi
  if [ -n "${6:-}" ]; then
    printf '#!/bin/sh\nset -e\n%s\n' "$6" >"$tree/DEBIAN/postinst"
    chmod 755 "$tree/DEBIAN/postinst"
  fi
  if [ -n "${7:-}" ]; then
    # shellcheck disable=SC2016 # for the package's script
    printf '#!/bin/sh\nset -e\nif [ "$1" = remove ]; then %s; fi\n' "$7" >"$tree/DEBIAN/prerm"
    chmod 755 "$tree/DEBIAN/prerm"
  fi
  dpkg-deb --root-owner-group -Zzstd -z3 --build "$tree" "$1/$2_$3_$arch.deb" >/dev/null
}

# pack_empty DIRECTORY NAME VERSION: a package that is only there to be listed, or to be depended on
pack_empty() {
  local work=$work/empty
  pack "$1" "$2" "$3" '' 'An empty package'
}

# write_release DIRECTORY [FIELD=VALUE...]: writes the file Release, with checksums
write_release() {
  local field options=()
  for field in "${@:2}"; do options+=(-o "APT::FTPArchive::Release::$field"); done
  # apt-ftparchive lists every file in the directory, so write its output somewhere else first.
  apt-ftparchive "${options[@]}" -o "APT::FTPArchive::Release::Architectures=$arch" release "$1" >"$work/Release"
  mv "$work/Release" "$1/"
}

# sign_release DIRECTORY SIGNER [GPG-OPTION...]: writes InRelease. gpg takes a subkey if there is one.
sign_release() { quiet_gpg --local-user "=$2" "${@:3}" --clearsign --output "$1/InRelease" "$1/Release"; }

# index_flat DIRECTORY: creates a repository without suites, like the Kubernetes community's
index_flat() {
  (cd "$1" && apt-ftparchive packages . | sed 's#^Filename: \./#Filename: #' >Packages && gzip --keep --no-name Packages)
  write_release "$1" Origin=lab
  sign_release "$1" "$kubernetes_signer"
  public_key "$kubernetes_signer" >"$1/Release.key"
}

# abandon DIRECTORY: makes a repository without suites look as if it was last published before its key was extended
abandon() {
  rm "$1/InRelease" "$1/Release.key"
  sign_release "$1" "$kubernetes_signer" --faked-system-time "$old_lists_signed!"
  cp "$expired_key" "$1/Release.key"
}

# index_suite DIRECTORY COMPONENT ORIGIN SIGNER: creates a repository like Debian's from the packages in
# dists/SUITE/pool
index_suite() {
  local suite=dists/$release
  local index=$suite/$2/binary-$arch
  mkdir -p "$1/$index"
  (cd "$1" && apt-ftparchive packages "$suite/pool" >"$index/Packages" && gzip --keep --no-name "$index/Packages")
  write_release "$1/$suite" "Origin=$3" "Suite=$release" "Codename=$release" "Components=$2"
  sign_release "$1/$suite" "$4"
}
