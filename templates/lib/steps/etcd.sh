# ---------------------------------------------------------------------------------------------------------
# etcd: runs as a systemd service on each master and stores the whole state of Kubernetes

<%~ include("@steps/etcd_client", it) -%>
<%~ include("@operations/members", it) -%>
declare -A etcd_sha256=(
<% for (const [arch, sum] of Object.entries(it.etcd.sha256)) { -%>
  [<%= arch %>]=<%= sum %>
<% } -%>
)

etcd_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("etcd") }) -%>
}

installed_etcd() { if [ -x /usr/local/bin/etcd ]; then /usr/local/bin/etcd --version | sed -n 's/^etcd Version: //p'; fi; }

etcd_is_started() {
  [ "$(installed_etcd)" = $etcd_version ] || die "etcd $etcd_version is not installed"
  etcd_files file_matches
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
  if [ -n "$version" ] && [ "$version" != $etcd_version ]; then
    die "etcd: version $version is installed, but the definition says $etcd_version: run hakube apply"
  fi
  if systemctl is-active --quiet etcd && ! may_fail /bin/bash "$script" etcd_files_are_written; then
    die 'the settings of the running etcd differ from the definition: run hakube apply'
  fi
  if [ -z "$version" ]; then install_etcd; fi
  etcd_files write
  install --directory --mode=0700 --owner=etcd --group=etcd /var/lib/etcd
  systemctl daemon-reload
  systemctl enable --quiet etcd
  if [ -d /var/lib/etcd/member ]; then
    systemctl start --no-block etcd
  else
    start_new_member
  fi
}

etcd_files_are_written() { etcd_files file_matches; }

# The other members know an existing member by the address at which it joined. A machine with etcd data
# must therefore keep its address.
assert_same_address() {
  local was
  if [ ! -d /var/lib/etcd/member ] || [ ! -f /etc/etcd/etcd.env ]; then return 0; fi
  was=$(sed -n 's/^ETCD_INITIAL_ADVERTISE_PEER_URLS=//p' /etc/etcd/etcd.env)
  [ "$was" = $peer_url ] ||
    die "the etcd data on this machine belongs to the member at $was, but this master is at $peer_url: $(reset_hint)"
}

# Called if etcd still has no quorum after a minute. This member can never reach it if the other masters
# have removed it, or have recovered etcd without it. Its data then belongs to another etcd cluster.
assert_known_member() {
  local members
  # If the other masters have no quorum either, they cannot answer.
  if [ -z "$other_endpoints" ] || ! members=$(other_members); then return 0; fi
  cut --fields=3 <<<"$members" | grep --quiet --fixed-strings --line-regexp $peer_url ||
    die "this machine has etcd data, but the other masters have no member at $peer_url: $(reset_hint)"
}

reset_hint() {
  if [ "$(decision quorumSeen)" = no ]; then
    echo "the cluster was never completed, so run hakube reset --all --confirm $cluster_name cluster.json, then install it again"
  else
    echo "run hakube reset $node_name, then hakube apply"
  fi
}

install_etcd() {
  local directory
  directory=$(mktemp --directory)
  fetch_etcd "$directory"
  install_etcd_from "$directory"
  rm -rf "$directory"
}

# fetch_etcd DIRECTORY: downloads the release and unpacks it if its checksum is right
fetch_etcd() {
  local architecture name
  architecture=$(uname --machine | sed 's/x86_64/amd64/; s/aarch64/arm64/') name=etcd-v$etcd_version-linux-$architecture
  download <%= it.sh(it.etcd.url) %>/v$etcd_version/"$name.tar.gz" "$1/etcd.tar.gz"<%~ it.curlOptions("etcdReleases") %>

  printf '%s  %s\n' "${etcd_sha256[$architecture]}" "$1/etcd.tar.gz" | sha256sum --check --quiet ||
    die "the downloaded $name.tar.gz does not have the expected checksum"
  tar --extract --gzip --no-same-owner --strip-components=1 --directory="$1" --file="$1/etcd.tar.gz"
}

install_etcd_from() { install --mode=0755 "$1"/etcd{,ctl,utl} /usr/local/bin/; } # DIRECTORY

# Starts a member that has no data. The installer has asked all masters whether the etcd cluster is new,
# because one node cannot know. A member that wrongly starts a new cluster would split etcd.
start_new_member() {
  case $(decision etcd) in
    new)
      write_initial_cluster new <%= it.sh(it.initialCluster) %>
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

<%~ include("@steps/etcd_quorum", it) -%>
<%~ include("@steps/etcd_join", it) -%>
# ---------------------------------------------------------------------------------------------------------
# quorum: waits until a read succeeds, which needs a majority of the etcd members

wait_for_quorum() {
  if wait_for 60 'etcd to have quorum' /bin/bash "$script" has_quorum; then return 0; fi
  assert_known_member
  wait_for 530 'etcd to have quorum' /bin/bash "$script" has_quorum
}

# A learner answers no reads. If an earlier run was interrupted before this member got its vote, it is
# still a learner. It can get its vote as soon as it has caught up.
has_quorum() {
  if etcd_client $etcd_endpoint get /hakube/initialised; then return 0; fi
  if [ "$(decision etcd)" = existing ] && [ -n "$other_endpoints" ]; then promote_this_member; fi
  return 1
}

# From now on the installer knows that this cluster exists, and its ID.
report_etcd_cluster() {
  local id
  id=$(etcd_client $etcd_endpoint endpoint status --write-out=json | sed -n 's/.*"cluster_id":\([0-9]*\).*/\1/p')
  record "\"event\":\"fact\",\"name\":\"etcdClusterId\",\"value\":\"$id\""
}

# Prints yes or no. If etcd does not answer, it fails: no answer is not "no".
initialized() {
  local key
  key=$(etcd_client $etcd_endpoint get --keys-only /hakube/initialised) ||
    die 'etcd did not answer whether the cluster is initialized'
  if [ -n "$key" ]; then echo yes; else echo no; fi
}

cluster_is_initialized() { [ "$(initialized)" = yes ]; }

