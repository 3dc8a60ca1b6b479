# shellcheck shell=bash
# Part of preflight: whether the machine can get the packages, modules, kernel settings and disks of the key host. See main.sh.

kernel() { # MODULE|SYSCTL…
  local name missing=()
  for name; do
    case $name in
      *.*) [ -f "/proc/sys/$(tr ./ /. <<<"$name")" ] ;;
      *) module_is_available "$name" ;;
    esac || missing+=("$name")
  done
  printf '{"kernel":true' && list missing "${missing[@]}" && printf '}\n'
}

offered() { # [VARIABLE=PROXY…] PACKAGE…
  local word proxy=() packages=() found names answered=true
  for word; do
    if [[ $word == *=* ]]; then proxy+=("$word"); else packages+=("$word"); fi
  done
  if uses_dnf; then
    found=$(env "${proxy[@]}" timeout 22 dnf --quiet repoquery --queryformat='%{name}\n' "${packages[@]}") || answered=false
  else
    found=$(offered_by_apt "${packages[@]}")
    if [ "$found" != "$(printf '%s\n' "${packages[@]}" | sort)" ]; then found=$(offered_after_update) || answered=false; fi
  fi </dev/null 2>/dev/null
  mapfile -t names <<<"$found"
  printf '{"answered":%s' $answered && list packages "${names[@]}" && printf '}\n'
}

offered_by_apt() { apt-cache -o APT::Cmd::Pattern-Only=true show "$@" | sed -n 's/^Package: //p' | sort --unique; } # [OPTION…] PACKAGE…

# A new machine often has no lists of packages yet. Preflight changes nothing, so it downloads them to another place.
offered_after_update() {
  local lists options code=0
  lists=$(mktemp --directory --tmpdir=/var/tmp) && chmod 0755 "$lists" && mkdir "$lists/partial" || return 1
  options=(-o Dir::State::Lists="$lists" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o Acquire::Languages=none)
  env "${proxy[@]}" timeout 15 apt-get "${options[@]}" -o Acquire::Retries=0 update --error-on=any >/dev/null || code=1
  offered_by_apt "${options[@]}" "${packages[@]}"
  rm -rf "$lists"
  return $code
}

disk() { # UNIT [DEVICE-IN-BASE64]
  local device
  device=$(base64 --decode <<<"${2-}")
  printf '{"state":"%s","device":"%s"}\n' "$(mount_state "$1" "$device")" "$(device_state "$device")"
}

# Other sources, such as a server for NFS, show only when the node mounts them.
device_state() { # DEVICE
  local file=$1
  case $1 in
    *LABEL=* | *UUID=*) file=$(findfs "$1" 2>/dev/null) ;;
    /dev/*) ;;
    *) echo unknown && return ;;
  esac
  if [ ! -e "$file" ]; then
    echo missing
  elif [ -z "$(blkid --probe --match-tag TYPE --output value "$file" 2>/dev/null)" ]; then
    echo unformatted
  else
    echo present
  fi
}
