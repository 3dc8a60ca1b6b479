# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Installing the files and secrets that a node's script lists. A list calls a function for each entry. So
# `host_files file_matches` checks the files, and `host_files write` writes them.

# with_file FUNCTION FILE MODE: an entry of a list, with its content on standard input. Like a value, hakube can
# replace the content for one run: see replace_values.
with_file() { if [ -f "$here/files$2" ]; then "$@" <"$here/files$2"; else "$@"; fi; }

# if_listed LIST FUNCTION: a script has no empty lists
if_listed() { if declare -F "$1" >/dev/null; then "$@"; fi; }

listed_text() { wanted_path=$2 if_listed "$1" print_if_wanted; } # LIST FILE
print_if_wanted() { if [ "$1" = "$wanted_path" ]; then cat; fi; } # FILE MODE

print_file_path() { echo "$1"; } # FILE MODE

print_secret_path() { echo "$2"; } # BUNDLED FILE MODE OWNER

# write FILE MODE: writes standard input to the file. The file is replaced as a whole or not at all.
write() {
  mkdir -p "${1%/*}"
  cat >"$1.hakube-new"
  chmod "$2" "$1.hakube-new"
  mv "$1.hakube-new" "$1"
}

# file_matches FILE MODE: fails the step unless the file has this mode and the content of standard input
file_matches() {
  if ! cmp --silent - "$1" || [ "$(stat --format=%04a "$1")" != "$2" ]; then
    cat >/dev/null # otherwise the program that prints the text could fail first
    die "$1 is missing, or its content or mode is wrong"
  fi
}

# secret_is_installed BUNDLED FILE MODE OWNER
secret_is_installed() {
  if ! cmp --silent "$bundle/secrets/$1" "$2" || [ "$(stat --format='0%a %U' "$2")" != "$3 $4" ]; then
    die "$2 is missing, or its content, mode or owner is wrong"
  fi
}

# install_secret BUNDLED FILE MODE OWNER: a file that is the same keeps its modification time
install_secret() {
  install -D --compare --mode="$3" --owner="$4" --group="$4" "$bundle/secrets/$1" "$2"
}

# has_loaded SERVICE FILE...: fails the step if one of the files changed after the service was last started
# or reloaded. An earlier run may have been interrupted after it wrote the file.
has_loaded() {
  local loaded file
  # Names of other time zones are ambiguous: BST is not only British.
  loaded=$(TZ=UTC systemctl show --property=StateChangeTimestamp --value "$1")
  [ -n "$loaded" ] || die "$1 has not been started" # date would take this for midnight
  loaded=$(date --date="$loaded" +%s)
  for file in "${@:2}"; do
    [ "$(stat --format=%Y "$file")" -le "$loaded" ] || die "$1 has not loaded $file since it changed"
  done
}

# `enable` also makes systemd read all unit files again. That takes a while, so the callers do not repeat it.
enable_unit() { systemctl enable --quiet "$1"; } # UNIT

# service_script FILE VALUE...: prints a service of the library as a complete script, with the values that it needs
service_script() {
  printf '%s\n' '#!/bin/bash' '# Written by hakube.'
  declare -p "${@:2}"
  print_service "$1"
}

print_service() { cat "$library/services/$1"; } # FILE
