# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Gives a node the Kubernetes settings of the definition. Pods keep running.

use operations/parts/running.sh
use operations/parts/manifests.sh
use operations/parts/restart.sh
use operations/parts/programs.sh
use operations/parts/store_settings.sh
use operations/parts/configmaps.sh
use operations/parts/kube_proxy.sh
use operations/parts/kubelet_files.sh
use operations/parts/kubelet_checkpoints.sh
use operations/parts/kubelet_flags.sh

apply_settings_steps() {
  if is_master; then
    step pki             60 secrets_are_installed      install_secrets
    step control-plane 1500 control_plane_has_settings change_control_plane
  fi
  step api-address    300 kubeconfigs_are_current    update_kubeconfigs
  if is_master; then
    hook cluster        300 store_settings
    hook kube-proxy    3600 change_kube_proxy
  fi
  hook kubelet        900 configure_kubelet
  step file-modes      30 kubelet_files_are_private  make_kubelet_files_private
  if [ -n "$network_name" ]; then
    wait_step ready     600 wait_for_node
  fi
}

# stage FILE MODE: writes a file of the definition into the bundle, where kubeadm reads it
stage() { cat >"$bundle/${1##*/}"; }

# ---------------------------------------------------------------------------------------------------------
# api-address: if the API gets another address, the kubelet and the administrator of this node use it from now on. All
# nodes can already reach it.

kubeconfigs_are_current() {
  local files
  files=$(old_kubeconfigs)
  [ -z "$files" ] || die "the old address of the API is still in $files"
  if [ -n "$(decision oldAddresses)" ]; then has_loaded kubelet /etc/kubernetes/kubelet.conf; fi
}

# Masters may always use their own API server.
old_kubeconfigs() {
  local file server
  for file in /etc/kubernetes/{admin,kubelet}.conf; do
    if [ ! -e "$file" ]; then continue; fi # only masters have both
    server=$(sed -n 's|^ *server: https://||p' "$file")
    if [ "$server" != "$private_ip:6443" ] && [[ " $(decision oldAddresses) " = *" $server "* ]]; then echo "$file"; fi
  done
}

update_kubeconfigs() {
  needs=hakube-api-proxy wait_for 60 "the API at $control_plane_endpoint" kubectl_node --server="https://$control_plane_endpoint" get --raw=/readyz
  old_kubeconfigs | xargs --no-run-if-empty sed --in-place "s|^\( *server: \).*|\1https://$control_plane_endpoint|"
  kubelet_service restart
}

# ---------------------------------------------------------------------------------------------------------
# control-plane: kubeadm writes new manifests for the API server, the controller manager and the scheduler. Where one
# differs, the kubelet restarts the program.

control_plane_has_settings() {
  local program
  control_plane_files file_matches
  create_manifests
  for program in kube-apiserver kube-controller-manager kube-scheduler; do
    cmp --silent "$(new_manifest $program)" "$manifests/$program.yaml" || die "$program has other settings than the definition"
  done
  program_is_ready kube-apiserver || die 'kube-apiserver is not ready'
  for program in kube-controller-manager kube-scheduler; do
    after_lost_lease $program program_is_ready $program || die "$program is not ready"
  done
}

create_manifests() {
  stage_configuration
  create_manifests_from "$bundle/kubeadm-init.yaml"
}

# Under the lock, so that only one master restarts its control plane at a time.
change_control_plane() {
  create_manifests
  with_etcd_lock "$etcd_endpoint" replace_manifests
}

replace_manifests() {
  local controller_manager scheduler
  control_plane_files write
  note_node_state
  replace_manifest kube-apiserver
  # Both need the API server, but not each other.
  replace_manifest kube-controller-manager &
  controller_manager=$!
  replace_manifest kube-scheduler &
  scheduler=$!
  wait $controller_manager || { wait $scheduler; exit 1; } # not before both are finished
  wait $scheduler
}

# If the program does not work with its new settings, it gets the old ones back.
replace_manifest() { # PROGRAM
  local put=put_manifest check=true
  if may_fail in_new_shell program_is_ready "$1"; then
    # It works with these settings, so they are the ones to go back to, also after a power cut.
    install -D --mode=0600 --preserve-timestamps "$manifests/$1.yaml" "$old_manifests/$1.yaml"
    if cmp --silent "$(new_manifest "$1")" "$manifests/$1.yaml"; then return 0; fi
    if [ "$1" = kube-apiserver ]; then put=stop_and_put_manifest; fi
  fi
  if cmp --silent "$(new_manifest "$1")" "$manifests/$1.yaml"; then
    # A program that has lost its lease while the API server was away is starting by itself.
    may_fail in_new_shell runs_with_manifest "$1" || restart_static_pod "$1" || true
  else
    echo "changed settings of $1:"
    diff --unified=0 "$manifests/$1.yaml" "$(new_manifest "$1")" || true
    $put "$(new_manifest "$1")" "$1"
    if [ "$(decision first)" = yes ]; then check=keeps_working; fi
  fi
  if wait_for_program "$1" && $check "$1"; then return 0; fi
  if host_process "$1" >/dev/null; then static_pod_output "$1" | tail --lines=5 >&2 || true; fi # else the wait has said why
  [ -f "$old_manifests/$1.yaml" ] || die "$1 does not start"
  put_manifest "$old_manifests/$1.yaml" "$1"
  wait_for_program "$1" || true
  die "$1 did not start with its new settings, so it has the old ones again"
}

# The first master finds out for all whether the settings work. Pods that use the API may restart with it.
keeps_working() { pods_may_restart=yes watch_node "$1" 15; } # PROGRAM

# ---------------------------------------------------------------------------------------------------------
# cluster: stores the settings for nodes that join, and for upgrades. One master does it, after its own control plane
# works with them.

# The old settings of the kubelets stay in a file, in case the new ones fail on a node.
store_settings() {
  local old
  if [ "$(decision first)" = no ]; then return 0; fi
  old=$(stored_configmap kubelet-config)
  upload_settings
  rm -f "$old_kubelet_configmap"
  if [ -n "$old" ] && [ "$old" != "$(stored_configmap kubelet-config)" ]; then write "$old_kubelet_configmap" 0600 <<<"$old"; fi
}

# ---------------------------------------------------------------------------------------------------------
# kubelet: gets its settings from the cluster, like the kubelet of a node that joins

readonly kubelet_settings=/var/lib/kubelet/config.yaml

# If the node does not work with the new settings, it gets the old ones back.
configure_kubelet() {
  local old=$bundle/kubelet.yaml has_new_files=no is_drained=no started seconds=12 # a kubelet that rejects its settings exits earlier
  case $(decision kubelet) in
    later) return 0 ;;    # another node tries them first
    first) seconds=35 ;; # the kubelet measures its node every 10 seconds, and reports it every 10 seconds
  esac
  [ -e $kubelet_settings ] || touch $kubelet_settings # kubeadm makes a backup
  cp --archive $kubelet_settings "$old"
  download_kubelet_settings
  if cmp --silent "$old" $kubelet_settings; then cp --archive "$old" $kubelet_settings; fi # keeps its time
  if change_kubelet_files; then has_new_files=yes; fi
  if ! change_kubelet_flags && [ $has_new_files = no ] && may_fail in_new_shell runs_since kubelet "$(stat --format=%Y $kubelet_settings)"; then return 0; fi
  note_change
  echo 'changed settings of the kubelet:'
  diff --unified=0 "$old" $kubelet_settings || true
  note_node_state
  if this_node_is_drained 2>/dev/null; then is_drained=yes; fi
  if [ $is_drained = yes ]; then remove_checkpoints; fi
  started=$EPOCHSECONDS
  kubelet_service restart
  if watch_node kubelet $seconds; then return 0; fi
  if ! systemctl is-active --quiet kubelet; then journalctl --unit=kubelet --lines=5 --output=cat >&2 || true; fi
  if [ $is_drained = yes ]; then remove_checkpoints; else explain_checkpoints "$started"; fi
  cp --archive "$old" $kubelet_settings
  if [ -e "$bundle/kubeadm-flags.env" ]; then cp --archive "$bundle/kubeadm-flags.env" "$kubeadm_flags_file"; fi
  if [ $has_new_files = yes ]; then restore_kubelet_files; fi
  kubelet_service restart
  die 'the node did not work with the new settings of the kubelet, so it has the old ones again'
}

# Keeps a copy of the old flags. Fails if the node already has the right ones.
change_kubelet_flags() {
  if [ -z "$(decision kubeletFlags)" ] || flags_file_is changed_flags_file; then return 1; fi
  cp --archive "$kubeadm_flags_file" "$bundle"
  write_flags_file changed_flags_file
}

# The installed kubeadm counts: settings change before an upgrade to the version in the definition.
download_kubelet_settings() {
  if is_master; then get_api_server_listed; fi
  if [[ $(kubeadm version --output=short) == v1.31.* ]]; then
    # This phase has no option --config there.
    kubeadm upgrade node phase kubelet-config ${patch_directory:+"--patches=$patch_directory"}
  else
    upgrade_files stage
    kubeadm upgrade node phase kubelet-config --config="$bundle/kubeadm-upgrade.yaml"
  fi
}

# kubeadm reads the address of this master from the pod of its API server, and waits one minute for it. A kubelet that has
# just lost this server can take two minutes to list the new pod. After a restart, it does that at once.
get_api_server_listed() {
  local pod
  pod=$(retry_for 30 api_server_pod --ignore-not-found)
  if [ -n "$pod" ]; then return 0; fi
  kubelet_service restart
  needs=kubelet last_pause=0.4 wait_for 180 'the kubelet to list the pod of the API server' api_server_pod
}

api_server_pod() { kubectl_admin --namespace=kube-system get pod "kube-apiserver-$node_name" --output=name "$@"; } # [OPTION]
