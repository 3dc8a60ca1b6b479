# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# The record of the add-on that is named by $addon, and lists of objects. shared/addon_objects.sh describes both.

read_records() { records=$(addon_records); }

recorded() { sed -n "s/^$addon $1 //p" <<<"$records"; } # KEY

# Prints "-" if there is no record.
recorded_setting() { # NAME
  local -A field=([kind]=0 [namespace]=1 [once]=2 [digest]=3 [secret]=4)
  local settings
  read -r -a settings <<<"$(recorded settings)"
  echo "${settings[${field[$1]}]:--}"
}

# write_record DIGEST REVISION OBJECTS FOUND
write_record() { store_record "$addon_kind $addon_namespace $addon_once $1 $secret_digest $2" "$3" "$4"; }

store_record() { # SETTINGS OBJECTS FOUND
  kube apply --server-side --force-conflicts --field-manager=hakube --filename=- >/dev/null <<END
apiVersion: v1
kind: Secret
metadata: {namespace: kube-system, name: hakube-addon-$addon, labels: {hakube-addon: "$addon"}}
data: {settings: "$(base64 --wrap=0 <<<"$1")", objects: "$(base64 --wrap=0 <<<"$2")", found: "$(base64 --wrap=0 <<<"$3")"}
END
}

delete_record() { kube --namespace=kube-system delete secret "hakube-addon-$addon" --ignore-not-found >/dev/null; }

# Prints the texts that are not empty.
lines() { printf '%s\n' "$@" | sed '/^$/d'; }

# Turns the output of describe_objects into a list of objects.
only_objects() { cut --delimiter=' ' --fields=3-; }

# except OBJECTS: leaves these out of a list, and duplicates. An object is the same in each version of its API.
except() {
  awk 'function key(line) { sub(/[^ \/]+ /, "", line); return line }
    NR == FNR { seen[key($0)]; next }
    NF && !(key($0) in seen) { seen[key($0)]; print }' <(printf '%s\n' "$1") -
}

# with_recorded OBJECTS: adds those that an earlier version has left in the cluster
with_recorded() { lines "$1" "$(recorded objects)" | except ''; }

name_objects() { # START-OF-LINE
  local kind namespace name
  while read -r _ kind namespace name; do
    if [ "$namespace" = - ]; then echo "$1: $kind $name"; else echo "$1: $kind $namespace/$name"; fi
  done
}
