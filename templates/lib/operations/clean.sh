# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Removes everything that the cluster has put on a node, so that the machine can be installed again without a
# reboot, for this cluster or another one. Packages stay with their settings.

use shared/etcd_client.sh
use operations/parts/clean_kubernetes.sh
use operations/parts/clean_network.sh
use operations/parts/remove_keys.sh

# The keys go first, so that a later step that fails leaves none behind. Then what serves requests, then what runs, then
# what it needs.
clean_steps() {
  step keys          120 keys_are_gone              remove_private_keys
  step load-balancer  60 load_balancer_is_gone      remove_load_balancer
  step kubernetes    600 kubernetes_is_gone         remove_kubernetes
  step etcd          300 etcd_is_gone               remove_etcd
  step network       120 network_is_gone            remove_network
  step mirror         60 mirror_is_gone             remove_mirror
  step firewall      300 firewall_is_closed         close_firewall
  step files          60 files_are_gone             remove_files
  step packages      900 packages_are_as_requested  purge_packages
  step ssh-key        60 cluster_keys_are_gone      remove_cluster_keys # last, because hakube may need it to reconnect
}

# Prints the paths on its input that exist. People mount disks at some of them, and such a directory cannot be deleted.
# For it, this prints what is inside.
deletable() {
  local path
  while IFS= read -r path; do
    if [ ! -L "$path" ] && [ -d "$path" ] && mountpoint --quiet "$path"; then
      find "$path" -mindepth 1 -maxdepth 1 ! -name lost+found | deletable
    elif [ -e "$path" ] || [ -L "$path" ]; then
      echo "$path"
    fi
  done
}

assert_disks_are_unshared() { # PATH...
  local path places
  for path; do
    places=$(other_places "$path") || die "cannot tell from /proc/self/mountinfo which other files emptying $path would delete"
    [ -z "$places" ] ||
      die "emptying $path would also delete files in $places; copy those that you need to another place," \
        "unmount $places, and run the same command again"
  done
}

delete_paths() { xargs --delimiter='\n' --no-run-if-empty rm --recursive --one-file-system; }

# ---------------------------------------------------------------------------------------------------------
# keys: removes the private keys of the cluster, the kubeconfigs that contain one, and the logins for S3 and the pack

private_keys() {
  {
    find /etc/kubernetes/pki /etc/etcd/pki /var/lib/kubelet/pki -type f '(' -name '*.key' -o -name 'kubelet-*.pem' ')' || true
    find /etc/kubernetes/*.conf /etc/kubernetes/encryption /etc/hakube/pack /etc/hakube/s3.curl -type f || true
  } 2>/dev/null
}

keys_are_gone() { [ -z "$(private_keys)" ] || die "$(private_keys | wc --lines) files with keys still exist"; }

remove_private_keys() {
  require_removed_member # first, because it needs a key to ask the other members
  # A running kubelet could ask for a new key.
  if systemctl cat kubelet >/dev/null 2>&1; then kubelet_service stop; fi
  private_keys | delete_paths
}

# ---------------------------------------------------------------------------------------------------------
# load-balancer: removes what hakube has configured. A virtual IP moves to another master.

readonly api_proxy_unit=/etc/systemd/system/hakube-api-proxy.service

keepalived_is_from_hakube() { grep --quiet --line-regexp '# Written by hakube.' /etc/keepalived/keepalived.conf 2>/dev/null; }

load_balancer_is_gone() {
  if keepalived_is_from_hakube; then die 'keepalived still serves the virtual IP of the API servers'; fi
  [ ! -e $api_proxy_unit ] || die 'the load balancer of this node still runs'
}

remove_load_balancer() {
  if keepalived_is_from_hakube; then
    systemctl disable --quiet --now keepalived
    rm -f /etc/keepalived/keepalived.conf /etc/keepalived/hakube-check /usr/libexec/keepalived/hakube-check
  fi
  if [ -e $api_proxy_unit ]; then
    systemctl disable --quiet --now hakube-api-proxy
    rm -f /etc/systemd/system/hakube-api-failover.service $api_proxy_unit
    systemctl daemon-reload
  fi
}

# ---------------------------------------------------------------------------------------------------------
# etcd: removes the service, its data and its certificates. hakube's own services go first, because some use etcd.

etcd_is_gone() {
  [ -z "$(installed_services)" ] || die "these services still exist: $(installed_services)"
  [ ! -e /etc/systemd/system/etcd.service ] || die 'the etcd service still exists'
  [ -z "$(etcd_data)" ] || die "etcd data still exists: $(etcd_data)"
  [ -z "$(deletable <<</etc/etcd)" ] || die '/etc/etcd still exists'
}

# Prints the member's data, the data that restores have moved aside, and the snapshots of upgrades. /var/lib/etcd itself
# stays, because it may be a mount point.
etcd_data() {
  if [ -d /var/lib/etcd ]; then find /var/lib/etcd -mindepth 1 -maxdepth 1 '(' -name member -o -name 'restoring-*' -o -name 'before-*' -o -name upgrade-snapshots ')' | deletable; fi
}

installed_services() {
  local unit
  for unit in "${hakube_services[@]}"; do
    if [ -e "/etc/systemd/system/$unit" ]; then echo "$unit"; fi
  done
}

remove_etcd() {
  local unit
  require_removed_member
  for unit in $(installed_services); do remove_service "$unit"; done
  if [ -e /etc/systemd/system/etcd.service ]; then
    systemctl disable --quiet --now etcd
    rm /etc/systemd/system/etcd.service
    systemctl daemon-reload
  fi
  etcd_data | delete_paths
  rm -rf /run/systemd/system/etcd.service.d /etc/systemd/system/etcd.service.d/takeover.conf # from an interrupted drill or adoption
  deletable <<</etc/etcd | delete_paths # last, because asking the other members needs its certificates
}

# Never delete the data of a member that still votes: the other members rely on it.
require_removed_member() {
  local members
  if [ "$(decision etcdMember)" = lost ] || [ ! -d /var/lib/etcd/member ] ||
    [ ! -f /etc/etcd/pki/server.key ]; then return 0; fi
  members=$(list_members "${other_endpoints-$etcd_endpoints}") ||
    die 'the other masters did not answer whether this one is still an etcd member'
  # Search by name too: if the machine has a new address, its member still has the old one.
  if awk -F'\t' -v url="$peer_url" -v name="$node_name" '$3 == url || $5 == name' <<<"$members" | grep .; then
    die 'this master is still an etcd member, so its data was not deleted'
  fi
}

# ---------------------------------------------------------------------------------------------------------
# mirror: removes the packs, and the logins with which containerd pulls from the masters

mirror_parts() {
  deletable <<</var/lib/hakube-mirror
  grep --files-with-matches --no-messages /etc/hakube/pack/ /etc/containerd/certs.d/*/hosts.toml || true
}

mirror_is_gone() { [ -z "$(mirror_parts)" ] || die "these files still exist: $(mirror_parts)"; }

remove_mirror() {
  assert_disks_are_unshared /var/lib/hakube-mirror
  mirror_parts | delete_paths
}

# ---------------------------------------------------------------------------------------------------------
# firewall: removes the rules that `hakube install --open-firewall` has added to ufw or firewalld

readonly firewall_rules=/var/lib/hakube/firewall # the commands that remove them

firewall_is_closed() { [ ! -e $firewall_rules ] || die 'the firewall still has rules of the cluster'; }

close_firewall() {
  local command
  while read -r command; do
    eval "$command" </dev/null || echo "warning: this command failed: $command"
  done <$firewall_rules
  rm $firewall_rules
}

# ---------------------------------------------------------------------------------------------------------
# files: removes hakube's other files. Its journal and the logs of its runs stay, as a record of what was
# done here.

# The files of installed packages stay, because the packages do too.
cluster_files() { # FUNCTION
  local list file
  for list in "${file_lists[@]}"; do
    if [[ " ${kept_file_lists[*]} " != *" $list "* ]]; then "$list" "$1"; fi
  done
  # After an interrupted restart or change of settings, these would put a manifest back at the next boot.
  for file in /etc/tmpfiles.d/hakube-{manifest,kube-{apiserver,controller-manager,scheduler}}.conf; do "$1" "$file"; done
  # The node may have these from an earlier definition.
  "$1" /etc/systemd/system/kubelet.service.d/30-hakube-node.conf
  "$1" /etc/systemd/logind.conf.d/zz-hakube.conf
}

files_are_gone() {
  cluster_files is_absent
  [ -z "$(hakube_files)" ] || die "these files still exist: $(hakube_files)"
  [ -z "$(hakube_state)" ] || die "these files still exist: $(hakube_state)"
  if swap_was_disabled; then die '/etc/fstab still contains swap that hakube disabled'; fi
  if journal_names_etcd; then die 'the journal still names an etcd cluster'; fi
}

remove_files() {
  local home
  remove_host_settings
  cluster_files remove_file
  hakube_files | delete_paths
  hakube_state | delete_paths
  systemctl daemon-reload # the kubelet's unit had a drop-in
  # Swap returns at the next boot. Masked swap units stay masked, because hakube cannot know whether it
  # masked them.
  if swap_was_disabled; then sed --in-place 's/^# hakube: //' /etc/fstab; fi
  # Earlier versions of hakube also created a link for the login user.
  for home in /root "$(getent passwd "$(decision loginUser)" | cut --delimiter=: --fields=6)"; do
    if [[ $(readlink "$home/.kube/config") == /etc/kubernetes/* ]]; then rm "$home/.kube/config"; fi
  done
  # Otherwise the next installation would believe that etcd on this machine has had quorum.
  if journal_names_etcd; then mv "$journal" "${journal%.jsonl}-before-reset.jsonl"; fi
}

is_absent() { [ ! -e "$1" ] || die "$1 still exists"; }
remove_file() { rm -f "$1"; }

# The certificates and logins for mirrors belong to the packages, which stay.
hakube_files() { if [ -d /etc/hakube ]; then find /etc/hakube -mindepth 1 -maxdepth 1 ! -name mirrors ! -name lost+found | deletable; fi; }
# Prints the old cluster's script, snapshots and unfinished downloads, but not the journals.
hakube_state() { find /var/lib/hakube -mindepth 1 -maxdepth 1 ! -name 'journal*.jsonl' ! -name lost+found | deletable; }
swap_was_disabled() { grep --quiet '^# hakube: ' /etc/fstab 2>/dev/null; }
journal_names_etcd() { grep --quiet '"name":"etcdClusterId"' "$journal"; }

# ---------------------------------------------------------------------------------------------------------
# packages: stay installed, with their settings, unless run.json contains `purgePackages`

readonly cluster_packages=(kubeadm kubelet kubectl containerd.io)

packages_are_as_requested() {
  if [ "$(decision purgePackages)" != yes ]; then return 0; fi
  [ -z "$(remaining_packages)" ] || die "these packages are still installed: $(remaining_packages)"
  [ ! -e /usr/local/bin/etcd ] || die '/usr/local/bin/etcd still exists'
}

remaining_packages() {
  if [ "$package_manager" = dnf ]; then
    rpm --query --queryformat='%{NAME}\n' "${cluster_packages[@]}" | grep --invert-match 'is not installed' || true
  else
    # shellcheck disable=SC2016 # dpkg-query's own variables
    dpkg-query --show --showformat='${Package} ${db:Status-Status}\n' "${cluster_packages[@]}" 2>/dev/null |
      awk '$2 != "not-installed" { print $1 }' || true
  fi
}

purge_packages() {
  local packages
  mapfile -t packages < <(remaining_packages)
  if [ ${#packages[@]} -gt 0 ]; then "purge_with_$package_manager" "${packages[@]}"; fi
  rm -f /usr/local/bin/etcd /usr/local/bin/etcdctl /usr/local/bin/etcdutl
  assert_disks_are_unshared /var/lib/containerd
  printf '%s\n' /etc/containerd /var/lib/containerd | deletable | delete_paths
}

purge_with_apt() { # PACKAGE...
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  dpkg --configure --pending --force-confold || true # the machine may have lost power in the middle of an installation
  apt-get --quiet --yes -o DPkg::Lock::Timeout=600 purge --allow-change-held-packages "$@"
}

purge_with_dnf() { # PACKAGE...
  command dnf --quiet --assumeyes --noplugins remove --noautoremove "$@"
  sed --in-place --regexp-extended '/^(kube(adm|let|ctl)|containerd\.io)-[0-9]+:/d' /etc/dnf/plugins/versionlock.list
}
