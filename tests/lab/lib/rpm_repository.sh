# shellcheck shell=bash
# Builds RPM packages from directory trees ($work/NAME), and signed repositories from packages.

# pack_rpm DIRECTORY NAME VERSION-RELEASE TAGS SUMMARY: packs $work/NAME into DIRECTORY. TAGS are further lines of the
# spec file, for example what the package requires.
pack_rpm() {
  local tree=$work/$2 spec=$work/$2.spec
  rm -rf "$tree/DEBIAN"
  mkdir -p "$1" "$tree"
  {
    printf '%s\n' "Name: $2" "Version: ${3%-*}" "Release: ${3##*-}" 'License: Apache-2.0' "Summary: $5" 'AutoReqProv: no' "$4" \
      %description "$5" %install "mkdir -p %{buildroot} && cp --archive --link '$tree/.' %{buildroot}/"
    if [ -d "$tree/usr/lib/systemd" ]; then printf '%s\n' %post 'systemctl daemon-reload || :'; fi
    echo %files
    # rpm preserves an administrator's changes to files in /etc.
    find "$tree" -mindepth 1 -path "$tree/etc/*" -type f -printf '%%config(noreplace) /%P\n' -o '(' -type f -o -type l ')' -printf '/%P\n' \
      -o -type d -empty -printf '%%dir /%P\n'
  } >"$spec"
  # Leave the programs as they are, and compress them quickly.
  rpmbuild -bb --quiet --define "_topdir $work/rpmbuild" --define "_rpmdir $1" --define '_rpmfilename %{NAME}-%{VERSION}-%{RELEASE}.%{ARCH}.rpm' \
    --define '__os_install_post %{nil}' --define 'debug_package %{nil}' --define '_build_id_links none' \
    --define '_binary_payload w3.zstdio' --define '_buildhost lab' "$spec" >"$work/rpmbuild.log" 2>&1 ||
    die "rpmbuild failed: $(tail -n 3 "$work/rpmbuild.log")"
}

# index_rpms DIRECTORY SIGNER: signs the packages in it, and makes it a signed repository. The public key is
# repodata/repomd.xml.key.
index_rpms() {
  local key
  key="$(fingerprint_of "$2")!" # not a subkey
  # Without this variable, rpmsign warns that there is no terminal.
  GPG_TTY=none find "$1" -name '*.rpm' -exec rpmsign --define "_gpg_name $key" --define "__gpg $(command -v gpg)" --addsign {} + >/dev/null
  createrepo_c --quiet --no-database "$1"
  quiet_gpg --local-user "$key" --armor --detach-sign "$1/repodata/repomd.xml"
  public_key "$2" >"$1/repodata/repomd.xml.key"
}
