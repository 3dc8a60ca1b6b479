# shellcheck shell=bash
# Keeping files and kernel settings, to put them back later. A store has one directory for each path, with % in place
# of each slash. The directory is empty if the file did not exist.

# save_path STORE PATH: the first copy stays
save_path() {
  local entry=$1/${2//\//%}
  if [ -d "$entry" ]; then return 0; fi
  rm -rf "$1/new"
  install --directory --mode=0700 "$1/new"
  if [[ $2 == /proc/* ]]; then
    if [ -e "$2" ]; then cat "$2" >"$1/new/copy"; fi
  elif [ -e "$2" ] || [ -L "$2" ]; then
    cp --archive "$2" "$1/new/copy"
  fi
  mv "$1/new" "$entry"
}

restore_path() { # STORE PATH
  local copy=$1/${2//\//%}/copy
  if [[ $2 == /proc/* ]]; then
    if [ -e "$copy" ] && [ -e "$2" ]; then cat "$copy" >"$2" || echo "warning: $2 keeps its value until the next boot" >&2; fi
  elif [ -e "$copy" ] || [ -L "$copy" ]; then
    mkdir -p "${2%/*}"
    cp --archive --remove-destination "$copy" "$2"
  else
    rm -f "$2"
  fi
}

has_copy() { [ -e "$1/${2//\//%}/copy" ]; } # STORE PATH

forget_path() { rm -r "${1:?}/${2//\//%}"; } # STORE PATH

saved_paths() { # STORE
  local entry
  for entry in "$1"/%*; do
    if [ -d "$entry" ]; then entry=${entry##*/} && echo "${entry//%//}"; fi
  done
}
