# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Moves objects to the add-on that is named by $addon. An object stays in the cluster, and its fields get a new manager:
# https://kubernetes.io/docs/reference/using-api/server-side-apply/
#
# A list of moves has one line for each: MANAGERS OBJECT, with the managers that give up their fields between commas.
# In the plan, each line starts with the name of the add-on.

planned_moves() { planned moves | sed -n "s/^$addon //p"; }

moved_objects() { lines "$1" | cut --delimiter=' ' --fields=2-; } # MOVES

# Gives the fields of the former managers to the add-on's own. Its next apply then removes those that it does not have.
take_fields() { # MOVES
  local former object entries
  local format='{range .items[*].metadata.managedFields[*]}{.manager}{"\t"}{.subresource}{"\t"}{.apiVersion}{"\t"}{.fieldsV1}{"\n"}{end}'
  lines "$1" | while read -r former object; do
    entries=$(get_objects "jsonpath=$format" "$object" | awk -F'\t' -v OFS='\t' -v managers="$former,hakube-$addon,hakube_hold," '
      $2 == "" && index(managers, "," $1 ",") { print NR - 1, $1, $3, $4 }')
    if [ -z "$entries" ]; then continue; fi
    joining_patch "$entries" >"$bundle/patch.json"
    as_manifest <<<"$object" | kube patch --filename=- --type=json --patch-file="$bundle/patch.json" >/dev/null
  done
}

# Prints a JSON patch that replaces some entries of managedFields with one. Each line of ENTRIES is INDEX MANAGER
# API-VERSION FIELDS. The last entry goes first, so that the others keep their index.
joining_patch() { # ENTRIES
  local index manager version fields last_version all='{}'
  printf '['
  while IFS=$'\t' read -r index manager version fields; do
    printf '{"op":"test","path":"/metadata/managedFields/%d/manager","value":"%s"},' "$index" "$manager"
    printf '{"op":"remove","path":"/metadata/managedFields/%d"},' "$index"
    all=$(merge_json "$all" "$fields") last_version=$version
  done < <(tac <<<"$1")
  printf '{"op":"add","path":"/metadata/managedFields/-","value":{"manager":"%s","operation":"Apply",' "hakube-$addon"
  printf '"apiVersion":"%s","fieldsType":"FieldsV1","fieldsV1":%s}}]' "$last_version" "$all"
}

# Nodes need not have jq, but kubectl can merge a patch into any object.
merge_json() { # OBJECT OBJECT
  if [ "$1" = '{}' ]; then echo "$2" && return; fi
  printf '{"apiVersion":"v1","kind":"Json","content":%s}' "$1" |
    kube patch --local --filename=- --type=merge --patch-file=<(printf '{"content":%s}' "$2") --output='jsonpath={.content}'
}

# Helm would leave the old fields in an object that it takes over. So hakube brings it to the new version first, and
# then marks it as a part of the release.
move_to_release() { # MOVES
  local objects moves former object
  objects=$(describe_objects "$(moved_objects "$1" | among "$(cut --fields=1 "$listed_objects")")" | only_objects)
  if [ -z "$objects" ]; then return 0; fi
  moves=$(lines "$1" | while read -r former object; do among "$objects" <<<"$object" | sed "s/^/$former /"; done)
  take_fields "$moves"
  among "$objects" <"$listed_objects" | cut --fields=2 |
    kube apply --server-side --force-conflicts --field-manager="hakube-$addon" --filename=- >/dev/null
  as_manifest <<<"$objects" | kube label --filename=- --field-manager=helm --overwrite app.kubernetes.io/managed-by=Helm >/dev/null
  as_manifest <<<"$objects" | kube annotate --filename=- --field-manager=helm --overwrite \
    "meta.helm.sh/release-name=$addon" "meta.helm.sh/release-namespace=$addon_namespace" >/dev/null
}
