# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Tells hakube which objects the add-ons have, for its plan. sessions/addons.sh calls this. It changes nothing.

# Prints these lines:
#   ADD-ON object OBJECT, and then ADD-ON done     or     ADD-ON error TEXT
#   - live DESCRIPTION   for each of these objects that exists
#   - release NAME       for each Helm release in the cluster
print_planned_objects() {
  local one objects all=''
  use_namespace default
  for one in $(decision names); do
    if objects=$(addon=$one with_timeout 120 list_planned_objects 2>"$bundle/errors"); then
      lines "$objects" | sed "s/^/$one object /"
      echo "$one done"
      all+=$objects$'\n'
    else
      echo "$one error $(without_objects <"$bundle/errors" | sed '/^$/d; /--debug/d' | tail --lines=3 | paste --serial --delimiters=' ')"
    fi
  done
  describe_objects "$(lines "$all")" | sed 's/^/- live /'
  kube get secrets --all-namespaces --selector=owner=helm --no-headers --label-columns=name |
    awk '{ print "- release", $NF }' | sort --unique
}

# shellcheck disable=SC2317 # the library calls the two functions that are replaced here
list_planned_objects() {
  # The user is waiting for the plan, and the run will try again.
  download() { download_once "$@"; }
  # Nobody has approved the definition yet, and it can name a mirror with any program. So Helm runs as a user who owns
  # nothing else on this machine, without a network and without the keys of the cluster.
  helm() {
    chown --recursive 65533 "$addon_files" "${source_files[@]}"
    without_network unshare --pid --fork --kill-child setpriv --reuid=65533 --regid=65533 --clear-groups --no-new-privs \
      env --ignore-environment HOME=/nonexistent GOGC=25 "$downloads/helm" --namespace="$addon_namespace" "$@"
  }
  load_addon
  fetch_source
  if [ "$addon_kind" = chart ]; then
    render_new_release --skip-schema-validation >"$rendered_chart"
    source_files=("$rendered_chart")
  fi
  list_objects "${source_files[@]}" | cut --fields=1
}
