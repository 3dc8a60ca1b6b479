# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Installs or upgrades the chart of the add-on that is named by $addon. A release that fails is never uninstalled.

helm() { HOME=$downloads "$downloads/helm" --kubeconfig="$bundle/addons.conf" --namespace="$addon_namespace" "$@"; }

apply_chart() {
  local before objects waits=true values=("$addon_files/values.yaml")
  if [ -f "$secret_file" ]; then values+=("$secret_file"); fi
  # Flux, Argo CD or a person has installed it already.
  if [[ $addon_once == yes && -z $(recorded settings) && -n $(last_revision) ]]; then
    write_record "$addon_digest" - '' ''
    return
  fi
  end_interrupted_release
  before=$(last_revision)
  if [ -n "$before" ]; then protect_objects; elif may_wait_later; then waits=false; fi
  write_record - - "$(recorded objects)" ''
  echo "waiting for Helm to install $addon" >&2
  # The notes of a chart can contain its passwords.
  if ! helm upgrade --install "$addon" "$source_path" "${values[@]/#/--values=}" --reset-values \
    --create-namespace --wait=$waits --timeout="${addon_seconds}s" >/dev/null; then
    if [ "$(last_revision)" = "$before" ]; then fail_unchanged; fi
    fail_release
  fi
  echo "finished waiting for Helm to install $addon" >&2
  objects=$(release_objects)
  write_record - - "$(with_recorded "$objects")" ''
  if [ $waits = false ]; then
    wait_later
    return
  fi
  # Helm waits neither for Jobs nor for APIs.
  wait_until_ready "$addon_seconds" "$(awk '$2 ~ /^(Job|APIService)$/' <<<"$objects")" ||
    fail_addon "did not become ready within $addon_seconds s"
  delete_objects "$(recorded objects | except "$objects")"
  write_record "$addon_digest" "$(last_revision deployed)" "$objects" ''
}

# Prints NUMBER STATUS for each revision of the release, oldest first.
revisions() {
  kube get secrets --selector="owner=helm,name=$addon" \
    --output='jsonpath={range .items[*]}{.metadata.labels.version} {.metadata.labels.status}{"\n"}{end}' | sort --numeric-sort
}

# last_revision [STATUS]: prints its number, or nothing
last_revision() { revisions | awk -v wanted="${1-}" 'wanted == "" || $2 == wanted { last = $1 } END { print last }'; }

describe_release() { helm get manifest "$addon" | describe_objects; }

release_objects() { describe_release | only_objects | except ''; }

# Helm deletes what a revision no longer has, in upgrades and in rollbacks, unless the object has this annotation.
protect_objects() {
  local kept
  kept=$(describe_release | awk '$2 == "keep"' | only_objects) || return
  if [ -z "$kept" ]; then return 0; fi
  as_manifest <<<"$kept" | kube annotate --filename=- --overwrite helm.sh/resource-policy=keep >/dev/null
}

# Helm refuses to upgrade a release that is pending.
end_interrupted_release() {
  local last good
  last=$(revisions | tail --lines=1)
  if [[ $last != *pending* ]]; then return 0; fi
  good=$(last_revision deployed)
  remember_objects
  if [ -n "$good" ]; then
    echo "revision ${last% *} of $addon was interrupted: rolling back to revision $good" >&2
    roll_back "$good" || fail_addon "was interrupted, and cannot be rolled back to revision $good"
  else
    # There is nothing to return to. The objects stay, and the next installation takes them over.
    echo "the installation of $addon was interrupted: starting it again" >&2
    kube delete secret "sh.helm.release.v1.$addon.v${last% *}" >/dev/null
  fi
}

# Records the objects of a revision that did not succeed, so that they can be deleted later.
remember_objects() {
  local objects
  objects=$(release_objects)
  write_record - - "$(with_recorded "$objects")" ''
  read_records
}

roll_back() { # REVISION
  protect_objects && helm rollback "$addon" "$1" --timeout="${addon_seconds}s" >/dev/null
}

# Helm has stopped before its first change.
fail_unchanged() {
  if [ -z "$(recorded settings)" ]; then delete_record; else store_record "$(recorded settings)" "$(recorded objects)" ''; fi
  fail_addon 'has a chart that does not render, or that Helm refuses, so nothing was changed'
}

fail_release() {
  local good failure="failed, or did not become ready within $addon_seconds s"
  remember_objects
  explain_waiting "$(recorded objects)"
  good=$(last_revision deployed)
  [ -n "$good" ] || fail_addon "$failure; its objects stay, and the next hakube apply continues"
  roll_back "$good" || fail_addon "$failure, and cannot be rolled back to revision $good"
  wait_for "$addon_seconds" "the rollback of $addon" objects_are_ready "$(release_objects)" >/dev/null 2>&1 ||
    fail_addon "$failure; it was rolled back to revision $good, which is not ready either"
  fail_addon "$failure, so it was rolled back to revision $good"
}
