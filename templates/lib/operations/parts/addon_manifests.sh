# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Applies the manifest of the add-on that is named by $addon, and deletes the objects that it no longer has.

apply_manifest() {
  local files=("$source_path") objects found is_applied=yes
  if [ -f "$secret_file" ]; then files+=("$secret_file"); fi
  # The dry run cannot check objects whose namespace or CRD is in the same manifest.
  try_manifest --dry-run=server || [ $? = 75 ] || fail_addon 'has objects that the API server refuses, so nothing was changed'
  objects=$(existing_objects)
  found=$(recorded found)
  # After an interruption, objects exist that no record has.
  if [[ -z $(recorded settings) || $(recorded_setting digest) != - ]]; then
    found=$(lines "$found" && lines "$objects" | except "$(recorded_objects <<<"$records")")
  fi
  write_record - - "$(recorded objects)" "$found"
  create_namespace
  apply_in_time || is_applied=no
  objects=$(existing_objects)
  write_record - - "$(with_recorded "$objects")" "$found"
  [ $is_applied = yes ] || fail_addon 'has objects that the API server refuses'
  if may_wait_later; then
    wait_later
    return
  fi
  wait_until_ready "$addon_seconds" "$objects" || fail_addon "did not become ready within $addon_seconds s"
  delete_objects "$(recorded objects | except "$objects")"
  write_record "$addon_digest" - "$objects" "$(lines "$found" | except "$(lines "$found" | except "$objects")")"
}

existing_objects() {
  local file
  for file in "${files[@]}"; do describe_objects <"$file" || return; done | only_objects | except ''
}

# A new CRD needs some seconds. The webhook of an earlier add-on can need minutes.
apply_in_time() {
  local soon end result
  soon=$(in_seconds 60) end=$(in_seconds "$addon_seconds")
  while true; do
    try_manifest && return || result=$?
    if [ "$result" != 75 ]; then return 1; fi
    if has_passed "$end" || { [[ $refusals != *webhook* ]] && has_passed "$soon"; }; then
      lines "$refusals" >&2
      return 1
    fi
    sleep 1
  done
}

# try_manifest [OPTION]: exits with 75, and sets refusals, if all errors may pass by themselves
try_manifest() {
  local passing='^Warning: |no matches for kind|^ensure CRDs|failed calling webhook|namespaces "[^"]*" not found'
  passing+='|could not find the requested resource|connection.* refused|currently unable to handle|etcdserver: '
  if refusals=$(kube apply --server-side --force-conflicts --field-manager="hakube-$addon" "${files[@]/#/--filename=}" "$@" 2>&1 >/dev/null); then
    return 0
  fi
  if grep -vE "$passing" <<<"$refusals" >&2; then return 1; fi
  return 75
}

create_namespace() {
  local found
  if [ "$addon_namespace" = default ]; then return 0; fi
  found=$(kube get namespace "$addon_namespace" --ignore-not-found --output=name)
  if [ -z "$found" ]; then kube create namespace "$addon_namespace"; fi
}
