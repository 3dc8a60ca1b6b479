# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Installs, changes and removes add-ons, on one master. hakube has made one plan for all their objects, and this script
# carries it out. run.json has:
#   names, removed   the add-ons to apply and to remove, in their order
#   again            those that are applied even if their record looks current; empty if hakube could not read the records
#   extra            those that stay in the cluster although the definition lacks them, and that give objects to others
#   moves, deletions, forgotten   lists of objects in base64; addon_moves.sh and addon_deletions.sh describe them

use shared/helm.sh shared/addon_objects.sh operations/parts/addon_lists.sh operations/parts/addon_records.sh
use operations/parts/addon_sources.sh operations/parts/addon_preview.sh operations/parts/addon_moves.sh
use operations/parts/addon_charts.sh operations/parts/addon_manifests.sh operations/parts/addon_waits.sh
use shared/addon_errors.sh operations/parts/addon_downloads.sh operations/parts/addon_deletions.sh

# Not in the bundle, because /run may not allow programs. It has no secrets.
readonly downloads=/var/lib/hakube/addons

# Nothing is deleted until everything else has succeeded.
addons_steps() {
  trap 'rm -rf $downloads' EXIT
  wait_step api-server 300 wait_for_api_server
  hook      sources   1800 fetch_all_sources
  for group in $(addon_groups); do
    for one in ${group//,/ }; do
      addon=$one step "addon-$one" "$(addon=$one addon_time_limit)" addon_is_current apply_addon
    done
    for one in ${group//,/ }; do
      if (addon=$one is_parallel); then
        addon=$one hook "ready-$one" "$(addon=$one addon_time_limit)" finish_addon
      fi
    done
  done
  if [ -n "$(decision forgotten)" ]; then
    hook old-objects 3600 remove_old_objects
  fi
  for one in $(decision removed); do
    addon=$one step "remove-$one" 900 addon_is_removed remove_addon
  done
}

# Prints the names, with commas between neighbors that are both parallel.
addon_groups() {
  local addon last=no
  for addon in $(decision names); do
    if is_parallel && [ "$last" = yes ]; then printf ',%s' "$addon"; else printf ' %s' "$addon"; fi
    last=$addon_parallel
  done
}

# Reads the values of the add-on that is named by $addon.
load_addon() {
  addon_files=$here/cluster/addons/$addon secret_file=$bundle/secrets/addons/$addon.yaml secret_digest=-
  # shellcheck source=/dev/null
  . "$addon_files/settings.sh"
  # The record must not claim that an edited add-on is the defined one.
  if is_among edited; then
    read -r addon_digest _ < <(cd "$addon_files" && find . -type f -exec sha256sum {} + | sort | sha256sum)
  fi
  if [ -f "$secret_file" ]; then read -r secret_digest _ < <(sha256sum "$secret_file"); fi
}

is_among() { [[ " $(decision "$1") " == *" $addon "* ]]; } # KEY

is_parallel() { load_addon && [ "$addon_parallel" = yes ]; }

# Helm allows each hook the whole time, and a rollback needs it again.
addon_time_limit() { load_addon && echo $((addon_seconds * 5 + 300)); }

kube() { kubectl --kubeconfig="$bundle/addons.conf" "$@"; }

# Unlike --namespace, the kubeconfig lets objects name other namespaces. It uses the API server on this machine.
use_namespace() { # NAMESPACE
  sed "s|^\( *server:\) .*|\1 https://$private_ip:6443|" "$admin_conf" | write "$bundle/addons.conf" 0600
  kube config set-context --current --namespace="$1" >/dev/null
}

fail_addon() { die "add-on \"$addon\" $*"; } # END-OF-SENTENCE

# A wrong checksum stops the run before the first add-on changes.
fetch_all_sources() {
  local addon
  rm -rf $downloads
  mkdir -p $downloads
  use_namespace default
  read_records
  for addon in $(decision names); do
    load_addon
    if ! is_handed_over && { is_among again || ! has_same_settings; }; then fetch_source; fi
  done
}

is_handed_over() { [ "$addon_once" = yes ] && [ "$(recorded_setting digest)" != - ]; }

has_same_settings() { [ "$(recorded_setting digest) $(recorded_setting secret)" = "$addon_digest $secret_digest" ]; }

# The plan has said why an add-on is applied. So this probe explains its failure only after the action.
addon_is_current() {
  local lasting existing
  if is_started; then return 0; fi
  load_addon
  if is_among again && [ ! -e "$downloads/$addon.applied" ]; then return 1; fi
  read_records
  [ "$(recorded_setting once)" = "$addon_once" ] || return
  if is_handed_over; then return 0; fi
  has_same_settings || return
  # Kubernetes may delete Jobs and Pods that have finished.
  lasting=$(recorded objects | sed -E '\,^(batch/v1 Job|v1 Pod) ,d')
  existing=$(describe_objects "$lasting" | only_objects)
  lasting=$(lines "$lasting" | except "$existing")
  if [ -z "$lasting" ]; then return 0; fi
  if [ -e "$downloads/$addon.applied" ]; then name_objects 'something has deleted' <<<"$lasting" >&2; fi
  return 1
}

apply_addon() { with_addon_lock update_addon; }

# Another user may work on another master. With the lock, a pending release is one that was interrupted.
with_addon_lock() { # FUNCTION
  holding_lock "$etcd_endpoint" addons "$1" 2>&1 | sed --unbuffered '/^Error: exit status /d' | without_objects >&2
}

update_addon() {
  local was_installed
  load_addon
  read_records
  touch "$downloads/$addon.applied"
  if is_handed_over; then
    record_handover
    return
  fi
  was_installed=$(recorded settings)
  fetch_source
  use_namespace "$addon_namespace"
  # Flux, Argo CD or a person has installed it already.
  if [[ $addon_kind$addon_once == chartyes && -z $was_installed && -n $(last_revision) ]]; then
    record_handover
    return
  fi
  "apply_$addon_kind"
  # A new add-on has no version to return to. So its wait can come later.
  if [[ $addon_parallel == yes && -z $was_installed ]]; then touch "$downloads/$addon.started"; else wait_and_record; fi
}

is_started() { [ -e "$downloads/$addon.started" ]; }

finish_addon() { if is_started; then with_addon_lock finish_started; fi; }

finish_started() {
  load_addon
  read_records
  # Another user may have changed or removed it in the meantime.
  if [[ -z $(recorded settings) || $(recorded_setting digest) != - ]]; then return 0; fi
  use_namespace "$addon_namespace"
  wait_and_record
}

wait_and_record() {
  if [ "$addon_wait" = yes ] && ! wait_until_ready "$(recorded objects)"; then
    if [ "$addon_kind" = chart ]; then fail_release "$failure"; fi
    fail_addon "$failure; its objects stay, and the next hakube apply continues"
  fi
  forget_releases "$([ "$addon_kind" = manifest ] || echo "$addon_namespace")"
  record_success
}
