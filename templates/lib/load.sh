# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Loads the library for a node's script, and handles its command line. The script has set its values before.

main() {
  if [ "${1-}" = --operation ]; then
    [ $# -gt 1 ] || die "--operation needs the name of a file in $library/operations, without .sh"
    hakube_operation=$2
    shift 2
  elif [ "${1-}" = run ] && [[ ! $(decision phase) =~ ^(node|cluster)$ ]]; then
    hakube_operation=$(decision phase)
  fi
  if [ -n "$hakube_operation" ]; then load_operation; fi
  case ${1-} in
    '') list_steps "${hakube_operation:-node}" ;;
    -h | --help) print_help ;;
    *) call_function "$@" ;;
  esac
}

print_help() {
  cat <<END
Installs $node_name as a $role of the cluster $cluster_name. \`hakube install\` runs this script as root.

  bash $script
      lists the steps, and changes nothing. The columns: kind, name, time limit in seconds, probe and action
  bash $script list_steps cluster
      lists the steps that one master runs after all nodes
  bash $script FUNCTION [ARGUMENT...]
      runs one function of the script or its library on this machine, for example the probe host_is_prepared
  bash $script --operation NAME [FUNCTION [ARGUMENT...]]
      does the same for an operation in $library/operations, for example upgrade_node
END
}

call_function() { # FUNCTION [ARGUMENT...]
  if ! declare -F -- "$1" >/dev/null; then
    echo "this script has no function $1; see: bash $script --help" >&2
    exit 2
  fi
  "$@"
}

load_operation() {
  [ -f "$library/operations/$hakube_operation.sh" ] || die "$library/operations has no operation $hakube_operation"
  export hakube_operation
  # shellcheck source=/dev/null
  . "$operation_values"
  use "operations/$hakube_operation.sh"
}

# use FILE...: loads files of the library, unless they are loaded. Services are only copied to the machine.
use() {
  local part
  for part; do
    if [[ $part == services/* || " ${loaded_parts[*]} " == *" $part "* ]]; then continue; fi
    loaded_parts+=("$part")
    # shellcheck source=/dev/null
    . "$library/$part"
  done
}

# While a cluster changes, a run may need other values than those of the definition, for example the list of
# masters without one that leaves. hakube sends each as a file with one line per word. They are data, never code.
replace_values() {
  local file
  for file in "$here"/values/*; do
    if [ -f "$file" ]; then mapfile -t "${file##*/}" <"$file"; fi
  done
}

# A run starts a new shell for each probe and action. Only its first one has to check the files.
assert_library_matches() {
  local found
  if [ "${hakube_checked_library-}" = "$library $library_sha256" ]; then return 0; fi
  export hakube_checked_library="$library $library_sha256"
  found=$(cd "$library" >/dev/null && sha256sum "${library_parts[@]}" | sha256sum)
  if [ "${found%% *}" = "$library_sha256" ]; then return 0; fi
  echo "$library is not the library of this script: its checksum is ${found%% *}, not $library_sha256" >&2
  exit 1
}

replace_values
assert_library_matches
loaded_parts=(load.sh)
use "${library_parts[@]}"
