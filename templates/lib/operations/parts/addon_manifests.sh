# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Applies the manifest of the add-on that is named by $addon.

apply_manifest() {
  local moves
  list_objects "${source_files[@]}" >"$listed_objects" || fail_addon 'has a manifest that kubectl cannot read, so it was not changed'
  moves=$(planned_moves)
  check_manifest "$(moved_objects "$moves")" || fail_addon 'has objects that the API server refuses, so it was not changed'
  record_start "$(cut --fields=1 "$listed_objects" | except '')" -
  create_namespace
  take_fields "$moves"
  apply_in_time || fail_addon 'has objects that the API server refuses'
}

# These errors end by themselves, when an earlier add-on or the cluster is ready. A missing namespace is created.
readonly passing_errors='^Warning: |no matches for kind|^ensure CRDs|failed calling webhook|namespaces "[^"]*" not found|'\
'could not find the requested resource|connection.* refused|currently unable to handle|etcdserver: '

# A dry run checks each object against the cluster as it is. So it cannot judge an object that is about to move.
check_manifest() { # MOVED-OBJECTS
  local refusals
  independent_objects | except "$1" | cut --fields=2 >"$bundle/independent.json"
  if [ ! -s "$bundle/independent.json" ] || try_apply --dry-run=server --filename="$bundle/independent.json"; then return 0; fi
  ! grep -vE "$passing_errors" <<<"$refusals" >&2
}

# Leaves out the objects that depend on others in the same manifest: those of its own APIs, and pods, whose service
# accounts and classes must exist. If it has rules for admission, all other objects can depend on these.
independent_objects() {
  awk '{ group = $1; sub(/\/?[^\/]+$/, "", group) }
    { is_rule = group == "admissionregistration.k8s.io" || $2 == "ResourceQuota" || $2 == "LimitRange" }
    NR == FNR {
      if ($2 == "CustomResourceDefinition" || $2 == "APIService") own_groups[substr($4, index($4, ".") + 1)]
      has_rules += is_rule
      next
    }
    has_rules ? is_rule : !(group in own_groups) && $2 != "Pod"' "$listed_objects" "$listed_objects"
}

# An object can be refused until the API server has noticed the one that it depends on. A new CRD needs some seconds.
# The webhook of an earlier add-on can need minutes.
apply_in_time() {
  local start refusals seconds
  start=$(in_seconds 0)
  until try_apply "${source_files[@]/#/--filename=}"; do
    seconds=10
    if ! grep -qvE "$passing_errors" <<<"$refusals"; then seconds=60; fi
    if [[ $seconds == 60 && $refusals == *'failed calling webhook'* ]]; then seconds=$addon_seconds; fi
    if is_asked_to_stop; then exit 75; fi
    if has_passed $((start + seconds)); then
      lines "$refusals" >&2
      return 1
    fi
    sleep 1
  done
}

# try_apply OPTION...: sets refusals
try_apply() { refusals=$(kube apply --server-side --force-conflicts --field-manager="hakube-$addon" "$@" 2>&1 >/dev/null); }

create_namespace() {
  local found
  if [ "$addon_namespace" = default ]; then return 0; fi
  found=$(kube get namespace "$addon_namespace" --ignore-not-found --output=name)
  if [ -z "$found" ]; then kube create namespace "$addon_namespace"; fi
}
