# shellcheck shell=bash
# Works with lists of objects. shared/addon_objects.sh describes their format.

# Prints the texts that are not empty.
lines() { printf '%s\n' "$@" | sed '/^$/d'; }

# Turns the output of describe_objects into a list of objects.
only_objects() { cut --delimiter=' ' --fields=6-; }

# except OBJECTS: leaves these out of a list, and duplicates
except() { filter_objects 0 "$1"; }

# among OBJECTS: leaves all others out
among() { filter_objects 1 "$1"; }

# An object is the same in each version of its API. If its kind has no namespaces, a manifest can still name one.
# A line may go on after a tab.
filter_objects() { # IS-LISTED OBJECTS
  awk -v wanted="$1" 'NF == 0 { next }
    { thing = $0; sub(/\t.*/, "", thing); sub(/[^ \/]+ [^ ]+ [^ ]+ /, $2 " ", thing); namespace = $3 }
    FILENAME != "-" { listed[thing, namespace]; listed[thing, "*"]; next }
    { is_listed = (thing, namespace) in listed || (thing, "-") in listed || namespace == "-" && (thing, "*") in listed }
    is_listed == wanted && !printed[thing, namespace]++' <(printf '%s\n' "$2") -
}

name_objects() { # START-OF-LINE
  local kind namespace name
  while read -r _ kind namespace name; do
    if [ "$namespace" = - ]; then echo "$1: $kind $name"; else echo "$1: $kind $namespace/$name"; fi
  done
}

# planned KEY: prints a list of the plan
planned() { decision "$1" | base64 --decode; }
