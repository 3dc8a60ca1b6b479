# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# etcd: runs as a systemd service on each master and stores the whole state of Kubernetes

installed_etcd() { if [ -x /usr/local/bin/etcd ]; then /usr/local/bin/etcd --version | sed -n 's/^etcd Version: //p'; fi; }

etcd_is_started() {
  if ! keeps_versions; then
    [ "$(installed_etcd)" = "$etcd_version" ] || die "etcd $etcd_version is not installed"
    etcd_files file_matches
  fi
  etcd_is_running
}

# etcd becomes active only when it has quorum. Until then it is activating.
etcd_is_running() {
  case $(systemctl show --property=ActiveState --value etcd) in
    active | activating) ;;
    *) die 'etcd is not running' ;;
  esac
}

start_etcd() {
  local version
  [ ! -e /etc/kubernetes/manifests/etcd.yaml ] ||
    die 'etcd runs in a static pod of kubeadm: to take over this cluster, run hakube adopt'
  assert_same_address
  version=$(installed_etcd)
  # Never restart a running member here: if all three masters did that at once, etcd would be down.
  if [ -n "$version" ] && [ "$version" != "$etcd_version" ]; then
    die "etcd: version $version is installed, but the definition says $etcd_version: run hakube apply"
  fi
  if systemctl is-active --quiet etcd && ! may_fail in_new_shell etcd_files_are_written; then
    die 'the settings of the running etcd differ from the definition: run hakube apply'
  fi
  if [ -z "$version" ]; then install_etcd; fi
  etcd_files write
  install --directory --mode=0700 --owner=etcd --group=etcd /var/lib/etcd
  enable_unit etcd
  if [ -d /var/lib/etcd/member ]; then
    systemctl start --no-block etcd
  else
    start_new_member
  fi
}

etcd_files_are_written() { etcd_files file_matches; }

install_etcd() {
  local directory
  directory=$(mktemp --directory)
  fetch_etcd "$directory"
  install_etcd_from "$directory"
  rm -rf "$directory"
}

# fetch_etcd DIRECTORY: downloads the release and unpacks it if its checksum is right
fetch_etcd() {
  take_download "$(etcd_url)" "$1/etcd.tar.gz" "${etcd_curl[@]}"
  printf '%s  %s\n' "${etcd_sha256[$(etcd_architecture)]}" "$1/etcd.tar.gz" | sha256sum --check --quiet ||
    die "the downloaded $(basename "$(etcd_url)") does not have the expected checksum"
  tar --extract --gzip --no-same-owner --strip-components=1 --directory="$1" --file="$1/etcd.tar.gz"
}

etcd_url() { echo "$etcd_releases/v$etcd_version/etcd-v$etcd_version-linux-$(etcd_architecture).tar.gz"; }

etcd_architecture() { uname --machine | sed 's/x86_64/amd64/; s/aarch64/arm64/'; }

install_etcd_from() { install --mode=0755 "$1"/etcd{,ctl,utl} /usr/local/bin/; } # DIRECTORY

# Starts a member that has no data. The installer has asked all masters whether the etcd cluster is new,
# because one node cannot know. A member that wrongly starts a new cluster would split etcd.
start_new_member() {
  case $(decision etcd) in
    new)
      write_initial_cluster new "$initial_cluster"
      systemctl start --no-block etcd
      ;;
    existing) start_joining_member ;;
    *) die "the installer did not say whether the etcd cluster is new" ;;
  esac
}

write_initial_cluster() { # STATE MEMBERS
  write /etc/etcd/initial-cluster.env 0644 <<END
# Written by hakube; etcd reads it only while it has no data.
ETCD_INITIAL_CLUSTER=$2
ETCD_INITIAL_CLUSTER_STATE=$1
ETCD_INITIAL_CLUSTER_TOKEN=$cluster_name
END
}
