#!/bin/sh
# Installs hakube: downloads the binary for this machine, verifies its SHA-256, and replaces the installed
# version in one step. For options, run `install.sh --help`. All code is in functions, so that a partly
# downloaded script does nothing.
set -eu

# A release puts its own address here. Until then there is none, because this script runs what it downloads,
# and anybody could register an address that it guessed.
default_releases=

usage() {
  cat <<END
usage: install.sh [--version VERSION] [--to DIRECTORY] [--from DIRECTORY] [--verify]

  --version VERSION   for example 0.1.0; default: the latest release
  --to DIRECTORY      where to install; default: ~/.local/bin, for root /usr/local/bin
  --from DIRECTORY    install from release files in this directory, without network access
  --verify            also verify who built the binary; needs gh and network access

Set HAKUBE_RELEASES to download from a mirror. It must serve
latest/download/FILE and download/vVERSION/FILE.
Default: ${default_releases:-none, because this script is not from a release}
END
}

fail() {
  printf 'install.sh: %s\n' "$1" >&2
  shift
  for hint; do printf '  hint: %s\n' "$hint" >&2; done
  exit 1
}

has() {
  command -v "$1" >/dev/null 2>&1
}

# Prints the end of the binary's name for this machine, for example linux-x64.
target() {
  case $(uname -s) in
    Linux) system=linux ;;
    Darwin) system=macos ;;
    *) system= ;;
  esac
  case $(uname -m) in
    x86_64 | amd64) processor=x64 ;;
    aarch64 | arm64) processor=arm64 ;;
    *) processor= ;;
  esac
  if [ -z "$system" ] || [ -z "$processor" ]; then
    fail "there is no binary for $(uname -s) on $(uname -m)" \
      'run hakube from source instead; that works wherever Deno does'
  fi
  printf '%s-%s\n' "$system" "$processor"
}

# fetch PATH FILE: downloads PATH from the releases page, or copies it from the --from directory
fetch() {
  if [ -n "$from" ]; then
    cp "$from/${1##*/}" "$2" || fail "${1##*/} not found in $from"
  elif has curl; then
    curl --fail --silent --show-error --location --retry 3 --connect-timeout 30 \
      --output "$2" "$releases/$1" || fail "cannot download $releases/$1" "$another_place"
  else
    wget -q -t 3 -T 30 -O "$2" "$releases/$1" ||
      fail "cannot download $releases/$1" "$another_place"
  fi
}
another_place='set HAKUBE_RELEASES to a mirror that has this file, or use --from DIRECTORY'

sha256() {
  if has sha256sum; then sha256sum <"$1"; else shasum -a 256 <"$1"; fi | cut -d ' ' -f 1
}

check_address() {
  if [ -n "$releases" ]; then return; fi
  if [ -z "$from" ]; then
    fail 'this script is not from a release, so it has no address to download from' \
      'set HAKUBE_RELEASES to the address of the releases, or use --from DIRECTORY' \
      'to install hakube from a clone, see "Install" in its README.md'
  elif [ -n "$verify" ]; then
    fail 'this script is not from a release, so --verify does not know who must have built the binary' \
      'set HAKUBE_RELEASES to the address of the releases'
  fi
}

check_programs() {
  has sha256sum || has shasum || fail 'neither sha256sum nor shasum is installed'
  if [ -z "$from" ] && ! has curl && ! has wget; then
    fail 'neither curl nor wget is installed' 'install one of them, or use --from'
  fi
}

# checked_name SUMS TARGET: prints the name of the only binary for TARGET in SUMS
checked_name() {
  names=$(sed -n "s/^[0-9a-f]\{64\}  \(hakube-[0-9][0-9A-Za-z.-]*-$2\)\$/\1/p" "$1")
  case $names in
    '') fail "SHA256SUMS lists no binary for $2" ;;
    *[!0-9A-Za-z.-]*) fail "SHA256SUMS lists more than one binary for $2" ;;
  esac
  printf '%s\n' "$names"
}

# check_sum SUMS NAME FILE
check_sum() {
  expected=$(sed -n "s/^\([0-9a-f]\{64\}\)  $2\$/\1/p" "$1")
  actual=$(sha256 "$3")
  if [ "$actual" != "$expected" ]; then
    fail "the SHA-256 of $2 is wrong" "expected $expected" "found    $actual" \
      'nothing was installed; try again, and report it if it happens again'
  fi
}

# check_builder FILE: asks GitHub (or another forge) whether its own workflow built the file
check_builder() {
  has gh || fail '--verify needs gh, which is not installed' 'without --verify, the checksum is still verified'
  repository=${releases%/releases}
  gh attestation verify "$1" --repo "${repository#*://*/}" >&2 ||
    fail 'there is no attestation that the release workflow built this file' 'nothing was installed'
}

parse() {
  version='' to='' from='' verify=''
  releases=${HAKUBE_RELEASES:-$default_releases}
  releases=${releases%/}
  while [ $# -gt 0 ]; do
    case $1 in
      --help | -h) usage && exit 0 ;;
      --verify) verify=yes ;;
      --version | --to | --from)
        if [ -z "${2:-}" ]; then fail "$1 needs a value"; fi
        case $1 in
          --version) version=${2#v} ;;
          --to) to=$2 ;;
          --from) from=$2 ;;
        esac
        shift
        ;;
      *) fail "unknown option: $1" 'see --help' ;;
    esac
    shift
  done
  case $version in
    *[!0-9A-Za-z.-]*) fail "\"$version\" is not a valid version" 'for example: --version 0.1.0' ;;
  esac
  if [ -z "$to" ]; then
    if [ "$(id -u)" = 0 ]; then to=/usr/local/bin
    else to=${HOME:?}/.local/bin; fi
  fi
}

# Downloads go to a directory next to the target, so that the last step is a rename.
make_work() {
  mkdir -p "$to" 2>/dev/null || fail "cannot create $to" 'choose another directory with --to'
  to=$(cd "$to" && pwd)
  work=$(mktemp -d "$to/.hakube-install.XXXXXX" 2>/dev/null) ||
    fail "cannot write to $to" 'choose another directory with --to, or install as root'
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
}

# Installs the manual page where man looks for it: in share/, next to the directory of the program.
install_manual() {
  share=${to%/*}/share
  if [ "${to##*/}" != bin ] || [ ! -d "$share" ]; then return; fi
  "$to/hakube" man >"$work/hakube.1" && chmod 644 "$work/hakube.1" &&
    mkdir -p "$share/man/man1" && mv -f "$work/hakube.1" "$share/man/man1/hakube.1"
}

main() {
  parse "$@"
  check_address
  check_programs
  target=$(target)
  make_work
  if [ -n "$version" ]; then fetch "download/v$version/SHA256SUMS" "$work/SHA256SUMS"
  else fetch latest/download/SHA256SUMS "$work/SHA256SUMS"; fi
  name=$(checked_name "$work/SHA256SUMS" "$target")
  found=${name#hakube-}
  found=${found%"-$target"}
  if [ -n "$version" ] && [ "$found" != "$version" ]; then
    fail "SHA256SUMS is for version $found, not $version"
  fi
  printf 'downloading %s\n' "$name" >&2
  fetch "download/v$found/$name" "$work/hakube"
  check_sum "$work/SHA256SUMS" "$name" "$work/hakube"
  if [ -n "$verify" ]; then check_builder "$work/hakube"; fi
  chmod 755 "$work/hakube"
  reported=$("$work/hakube" version) || fail "$name does not run on this machine" \
    'nothing was installed; on Linux hakube needs glibc'
  case $reported in
    "hakube $found "*) ;;
    *) fail "$name is not hakube $found" 'nothing was installed' ;;
  esac
  [ ! -d "$to/hakube" ] || fail "$to/hakube is a directory"
  mv -f "$work/hakube" "$to/hakube"
  printf '%s\ninstalled as %s\n' "$reported" "$to/hakube"
  install_manual || printf 'the manual page was not installed; to read it: hakube man | man -l -\n' >&2
  case :$PATH: in
    *":$to:"*) ;;
    *) printf '%s is not in your PATH; add it: export PATH="%s:%s"\n' "$to" "$to" "\$PATH" ;;
  esac
}

main "$@"
