# shellcheck shell=bash
# Whether a disk can be mounted without hiding data. Preflight asks this for the plan, and the node again before it mounts.

# systemd names a mount after its path, with a dash for each slash, and \xNN for special characters.
mount_path() { # UNIT
  local name=${1%.mount}
  printf '/%b\n' "${name//-//}"
}

mount_state() { # UNIT DEVICE
  local path
  path=$(mount_path "$1")
  if mountpoint --quiet "$path"; then
    if is_mounted_from "$2" "$path"; then echo mounted; else echo other-disk; fi
  elif [[ $path =~ ^(/var)?/tmp$ ]] || is_unused_cache "$path" || ! { has_files "$path" || is_used_by_pod "$path"; }; then
    echo free
  elif [ "$(systemctl is-enabled "$1" 2>/dev/null)" = enabled ]; then
    echo written-without-disk
  else
    echo has-data
  fi
}

# systemd would take any disk at that place for the one of the unit, until the next boot.
is_mounted_from() { # DEVICE PATH
  if findmnt --types=autofs --mountpoint="$2" >/dev/null; then return 0; fi
  case $1 in
    /dev/* | *LABEL=* | *UUID=*) findmnt --source="$1" --mountpoint="$2" >/dev/null ;;
    /[!/]*) [ -f "$1" ] || [ "$1" -ef "$2" ] ;; # the image of a disk, or another directory
  esac
}

# The kubelet's package brings one empty file.
has_files() { [ -n "$(find -H "$1" ! -type d ! -name .kubelet-keep -print -quit 2>/dev/null)" ]; } # PATH

# Such a pod would go on writing to the hidden directory.
is_used_by_pod() { # PATH
  local containers=(/run/containerd/io.containerd.runtime.v2.task/*/*/config.json) start="\"source\":\"$1"
  grep --quiet --no-messages --fixed-strings --regexp="$start\"" --regexp="$start/" "${containers[@]}"
}

# containerd writes there as soon as its package is installed, and keeps its images after a reset.
is_unused_cache() { [ "$1" = /var/lib/containerd ] && [ ! -e /etc/kubernetes/kubelet.conf ]; } # PATH

# A reset empties the directories of the cluster. This prints the other mounts that would lose their files with one of
# them. Only the node can tell that two names mean the same disk. It fails if it does not find the directory's disk.
other_places() { # PATH
  local path
  if [[ ! $1 =~ ^/var/(lib/(kubelet|containerd|hakube-mirror)|log/(pods|containers))$ ]]; then return 0; fi
  path=$(realpath --canonicalize-missing "$1") || return # kubeadm follows a symbolic link
  path=${path// /\\040} awk '
    BEGIN { path = ENVIRON["path"] }
    function is_inside(inner, outer) { return outer == "/" || index(inner "/", outer "/") == 1 }
    { disk[NR] = $3; root[NR] = $4; place[NR] = $5 }
    is_inside(path, $5) && length($5) >= length(place[own]) { own = NR }
    END {
      if (!own) exit 1
      directory = root[own] (place[own] == "/" ? path : substr(path, length(place[own]) + 1)) # on its disk
      sub("^//", "/", directory)
      for (line = 1; line <= NR; line++) {
        is_for_pods = is_inside(place[line], path) || place[line] ~ "^/run/|/var/lib/kubelet/"
        if (disk[line] == disk[own] && is_inside(root[line], directory) && !is_for_pods) print place[line]
      }
    }' /proc/self/mountinfo | sort --unique | paste --serial --delimiters=' '
}
