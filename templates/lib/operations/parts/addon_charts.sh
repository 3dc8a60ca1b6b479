# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Installs or upgrades the chart of the add-on that is named by $addon. Helm deletes none of its objects, and waits only
# for its hooks. A release that fails is never uninstalled.

helm() {
  HOME=$downloads "${helm_runner:-command}" "$downloads/helm" --kubeconfig="$bundle/addons.conf" --namespace="$addon_namespace" "$@"
}

# After `hakube cancel`, Helm gets some seconds to finish. With SIGKILL, its revision stays pending, and the next run
# starts it again. After SIGTERM, the next run would be an upgrade, without the hooks of the installation.
run_until_canceled() { # PROGRAM ARGUMENT...
  local process end=''
  "$@" &
  process=$!
  while kill -0 $process 2>/dev/null; do
    if is_asked_to_stop && has_passed "${end:=$(in_seconds 5)}" && kill -KILL $process; then exit 75; fi
    sleep 0.2
  done
  wait $process
}

helm_major() { helm version --template='{{.Version}}' | sed --regexp-extended 's/^v?([0-9]+).*/\1/'; }

# Helm 4 would use server-side apply for new releases only. With one way for all, a chart behaves the same everywhere.
change_release() { # COMMAND ARGUMENT...
  local options=(--timeout="${addon_seconds}s")
  if [ "$(helm_major)" != 3 ]; then options+=(--server-side=false); fi
  helm "$@" "${options[@]}"
}

upgrade_release() { # OPTION...
  change_release upgrade --install "$addon" "$source_path" "${source_files[@]/#/--values=}" --reset-values \
    --create-namespace "${addon_helm_options[@]}" "$@"
}

apply_chart() {
  local before good current='' wanted
  end_interrupted_release
  before=$(last_revision) good=$(good_revision)
  if [ -n "$before" ]; then current=$(release_objects "$before" "$(last_revision deployed)"); fi
  render_release "$before" >"$rendered_chart" || fail_addon 'has a chart that does not render, so it was not changed'
  list_objects "$rendered_chart" >"$listed_objects"
  wanted=$(cut --fields=1 "$listed_objects" | except '')
  set_recorded old "$(recorded old && lines "$current")"
  assert_data_stays "$before" "$wanted"
  record_start "$wanted" "$good"
  move_to_release "$(planned_moves && returning_objects "$current")"
  hold_objects "$(lines "$current" | except "$wanted")"
  echo "waiting for Helm to install $addon" >&2
  if ! upgrade_when_crds_are_ready; then
    if [ "$(last_revision)" != "$before" ]; then fail_release 'was refused, or one of its hooks has failed'; fi
    release_held_objects
    fail_addon 'has a chart that Helm refuses'
  fi
  echo "finished waiting for Helm to install $addon" >&2
  wanted=$(release_objects "$(last_revision)")
  record_objects "$wanted"
  if [ -n "$before" ]; then release_held_objects; fi
}

# Helm 4 does not wait until the API serves the CRDs that it has just created. It then fails before it makes a revision.
upgrade_when_crds_are_ready() {
  local pause code
  for pause in 2 5 10 20 ''; do
    code=0
    # The notes of a chart can contain its passwords.
    helm_runner=run_until_canceled upgrade_release >/dev/null 2>"$bundle/helm-errors" || code=$?
    if [[ $code == 0 || -z $pause || $(<"$bundle/helm-errors") != *'no matches for kind'* || -n $(last_revision) ]]; then break; fi
    sleep "$pause"
    rm -rf "$downloads/.kube/cache"
  done
  cat "$bundle/helm-errors" >&2
  return $code
}

# Prints the manifest of the next revision. Only a dry run with the server is exact. But that needs the CRDs, which a
# new release may bring along.
render_release() { # LAST-REVISION
  if [ -z "$1" ]; then
    render_with_cluster
  else
    upgrade_release --dry-run=server --take-ownership | sed '1,/^MANIFEST:$/d; /^NOTES:$/,$d'
  fi
}

render_with_cluster() { # OPTION...
  render_new_release --dry-run=server --take-ownership "$@" 2>/dev/null || render_new_release "$@"
}

render_new_release() { # OPTION...
  local versions
  versions=$({ kube api-versions && served_kinds | tr ' ' /; } | paste --serial --delimiters=,)
  helm template "$addon" "$source_path" "${source_files[@]/#/--values=}" --no-hooks \
    --kube-version="$kubernetes_version" --api-versions="$versions" "${addon_helm_options[@]}" "$@"
}

# Helm deletes an existing object before it creates a hook with that name, and no annotation prevents this:
# https://helm.sh/docs/topics/charts_hooks/#hook-deletion-policies
assert_data_stays() { # LAST-REVISION OBJECTS
  local others replaced=''
  others=$(objects_below 'objects|old' <<<"$records" | except "$2" | with_volumes)
  if [ -z "$1" ]; then
    replaced=$(replaced_by_installation "$others" "$2")
  elif [ -n "$others" ]; then
    replaced=$(list_hooks --is-upgrade | awk -F'\t' '$2 ~ /-upgrade/ { print $1 }' | among "$others")
  fi
  replaced=$(describe_objects "$replaced" | only_objects)
  if [ -z "$replaced" ]; then return 0; fi
  name_objects 'Helm would replace' <<<"$replaced" >&2
  fail_addon 'has a chart that would create these objects again, without their data, so it was not changed:' \
    'restore the old entry, or save their data and delete them'
}

with_volumes() { awk '$2 ~ /^(Namespace|PersistentVolume|PersistentVolumeClaim|StatefulSet)$/'; }

# For Helm, a renamed chart is a new one. So it repeats what the author meant to happen once, such as making a password.
replaced_by_installation() { # RECORDED-OBJECTS OBJECTS
  local hooks once secrets
  hooks=$(list_hooks | awk -F'\t' '$2 ~ /-install/')
  cut --fields=1 <<<"$hooks" | among "$1"
  # An installation that was interrupted has created the others itself.
  if grep --quiet --line-regexp --fixed-strings "$addon_namespace" <<<"$(recorded_releases)"; then return 0; fi
  once=$(awk -F'\t' '$2 !~ /-upgrade/ { print $1 }' <<<"$hooks")
  with_volumes <<<"$once" | except "$1"
  if [ -z "$(planned_moves)" ]; then return 0; fi
  awk '$2 == "Secret"' <<<"$once"
  secrets=$(moved_objects "$(planned_moves)" | among "$2" | awk '$2 == "Secret"')
  if [ -n "$secrets" ] && render_with_cluster --is-upgrade >"$rendered_chart" 2>/dev/null; then
    except "$(list_objects "$rendered_chart" | cut --fields=1)" <<<"$secrets"
  fi
}

# list_hooks OPTION...: prints each object, then a tab and its events. A hook that never runs may be invalid.
list_hooks() {
  render_with_cluster --no-hooks=false --skip-tests "$@" >"$rendered_chart" 2>/dev/null || return 0
  { list_objects "$rendered_chart" 2>/dev/null || true; } |
    awk -F'\t' '$1 !~ / $/ && match($2, /"helm\.sh\/hook":"[^"]*/) { print $1 "\t" substr($2, RSTART, RLENGTH) }'
}

# Prints NUMBER STATUS for each revision of the release, oldest first.
revisions() {
  kube get secrets --selector="owner=helm,name=$addon" \
    --output='jsonpath={range .items[*]}{.metadata.labels.version} {.metadata.labels.status}{"\n"}{end}' | sort --numeric-sort
}

# last_revision [STATUS]: prints its number, or nothing
last_revision() { revisions | awk -v wanted="${1-}" 'wanted == "" || $2 == wanted { last = $1 } END { print last }'; }

# Prints the last revision that has become ready, or "-". For Helm, a revision is deployed before that.
good_revision() {
  local revision
  if [[ -n $(recorded settings) && $(recorded_setting digest) == - ]]; then
    recorded_setting revision
  else
    revision=$(last_revision deployed)
    echo "${revision:--}"
  fi
}

release_objects() { # REVISION...
  local revision
  for revision in $(lines "$@" | sort --unique); do
    helm get manifest "$addon" --revision="$revision" >"$rendered_chart" && list_objects "$rendered_chart" || return
  done | cut --fields=1 | except ''
}

# Prints moves for the objects that an earlier revision has left behind, with its fields.
returning_objects() { # CURRENT-OBJECTS
  lines "$in_release" | except "$(lines "$1" && moved_objects "$(planned_moves)")" | sed 's/^/,helm, /'
}

# Helm deletes what a revision no longer has, in upgrades and in rollbacks, unless the object has this annotation.
# The name of the manager tells hakube later that it is not the author's.
hold_objects() { # OBJECTS
  local objects
  objects=$(describe_objects "$1" | awk '$2 != "marked"' | only_objects) || return
  if [ -z "$objects" ]; then return 0; fi
  as_manifest <<<"$objects" |
    kube annotate --filename=- --overwrite --field-manager=hakube_hold helm.sh/resource-policy=keep >/dev/null
}

release_held_objects() {
  local objects
  objects=$(describe_objects "$({ recorded old && recorded objects; } | except '')" | awk '$4 ~ /hakube_hold,/' | only_objects)
  if [ -z "$objects" ]; then return 0; fi
  as_manifest <<<"$objects" | kube annotate --filename=- --field-manager=hakube_hold helm.sh/resource-policy- >/dev/null
}

# Helm refuses to upgrade a release that is pending.
end_interrupted_release() {
  local last deployed
  last=$(revisions | tail --lines=1)
  if [[ $last != *pending* ]]; then return 0; fi
  deployed=$(last_revision deployed)
  if [ -n "$deployed" ] && can_roll_back "$deployed"; then
    echo "revision ${last% *} of $addon was interrupted: rolling back to revision $deployed" >&2
    roll_back "$deployed" || fail_addon "was interrupted, and cannot be rolled back to revision $deployed"
  else
    # The objects stay, and the next revision takes them over.
    echo "revision ${last% *} of $addon was interrupted: starting it again" >&2
    kube delete secret "sh.helm.release.v1.$addon.v${last% *}" >/dev/null
  fi
}

# Helm cannot return to an object that exists although the last revision lacks it. And it must not take back one that
# has moved to another add-on.
can_roll_back() { # REVISION
  local described last
  described=$(describe_objects "$(release_objects "$1")") && last=$(release_objects "$(last_revision)") || return
  [ -z "$(lines "$described" | awk -v release="$addon_namespace/$addon" '$5 != release')" ] &&
    [ -z "$(only_objects <<<"$described" | except "$last")" ]
}

roll_back() { # REVISION
  local last kept
  last=$(release_objects "$(last_revision)") && kept=$(release_objects "$1") || return
  set_recorded old "$({ recorded old && lines "$last"; } | except "$(recorded objects)")"
  hold_objects "$(lines "$last" | except "$kept")" && change_release rollback "$addon" "$1" >/dev/null
}

fail_release() { # END-OF-SENTENCE
  local good next='its objects stay, and the next hakube apply continues'
  good=$(recorded_setting revision)
  if [ "$good" = - ]; then fail_addon "$1; $next"; fi
  can_roll_back "$good" || fail_addon "$1; Helm cannot roll back a version that drops objects, so $next"
  roll_back "$good" || fail_addon "$1, and cannot be rolled back to revision $good"
  set_settings - - "$(last_revision deployed)"
  store_record
  release_held_objects
  if [ "$addon_wait" = yes ] && ! wait_until_ready "$(release_objects "$good")" 2>/dev/null; then
    fail_addon "$1; it was rolled back to revision $good, which is not ready either"
  fi
  fail_addon "$1, so it was rolled back to revision $good"
}

# forget_releases NAMESPACE: deletes Helm's own records of this add-on in all other namespaces. `helm uninstall` would
# also delete the objects.
forget_releases() {
  local namespace
  for namespace in $(recorded_releases); do
    if [ "$namespace" = "$1" ]; then continue; fi
    kube --namespace="$namespace" delete secrets --selector="owner=helm,name=$addon" >/dev/null
  done
  set_recorded releases ''
}
