# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Evicting the pods of a node. Controllers create them again on other nodes, as fast as their
# PodDisruptionBudgets allow. Pods of DaemonSets and static pods stay, because they would return at once.

# Prints NAMESPACE/NAME, one per line. Fails if the API server does not answer.
pods_to_evict() { # NODE [unmanaged | terminating]: only pods of this kind
  kubectl_admin get pods --all-namespaces --no-headers --field-selector="spec.nodeName=$1" \
    --output='custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,OWNER:.metadata.ownerReferences[?(@.controller==true)].kind,PHASE:.status.phase,DELETED:.metadata.deletionTimestamp' |
    awk -v only="${2-}" '
      $3 ~ /^(DaemonSet|Node)$/ || $4 ~ /^(Succeeded|Failed)$/ { next }
      only == "unmanaged" && $3 != "<none>" || only == "terminating" && $5 == "<none>" { next }
      { print $1 "/" $2 }'
}

# Users cannot pass options to this kubectl, so its advice is left out.
evict_pods() { # NODE SECONDS [OPTION...]
  kubectl_admin --request-timeout=0 drain "$1" --ignore-daemonsets --delete-emptydir-data --timeout="$2s" "${@:3}" 2>&1 |
    sed --unbuffered 's/ (use --[a-z-]* to [a-z]*)//g' >&2
}

# Prints why evict_pods has failed, and what to do.
drain_failure() { # NODE SECONDS END: END is when its time was up, from in_seconds
  local pods budgets
  pods=$(pods_to_evict "$1" unmanaged) || pods=''
  if [ -n "$pods" ]; then
    echo "$1 could not be drained, because no controller would create these pods again: $(words "$pods")"
    pods=${pods%%$'\n'*}
    echo "Delete them, and run the same command again: kubectl delete pod --namespace ${pods%/*} ${pods#*/}"
  elif has_passed "$3"; then
    echo "$1 could not be drained within $2 s; $(remaining_pods "$1")"
    budgets=$(blocking_budgets "$1") || budgets=''
    if [ -n "$budgets" ]; then echo "These PodDisruptionBudgets allow no eviction; add replicas or room for them on other nodes, or relax the budgets: $(words "$budgets")"; fi
    pods=$(pods_to_evict "$1" terminating) || pods=''
    if [ -n "$pods" ]; then echo "These pods were evicted, but have not terminated; check their finalizers and grace periods: $(words "$pods")"; fi
    echo "To wait longer, add: --drain-timeout $(($2 * 2))"
  else
    echo "$1 could not be drained, because of the error above; $(remaining_pods "$1")"
  fi
}

remaining_pods() { # NODE
  local pods
  pods=$(pods_to_evict "$1") || pods='unknown, the API server did not answer'
  echo "pods still on $1: $(words "${pods:-none}")"
}

# Evicts the pods of a node. Then it deletes those that only the budgets in `overriddenBudgets` of run.json hold back,
# because the user has agreed to that. Evictions come first, so that operators can react, and other pods can move.
empty_node() { # NODE SECONDS
  local end round=$(($2 < 10 ? $2 : 10))
  if [ -z "$(decision overriddenBudgets)" ]; then
    evict_pods "$1" "$2"
    return
  fi
  end=$(in_seconds "$2")
  until may_fail evict_pods "$1" $round; do
    has_no_pods "$1" unmanaged || return
    # A pod that still terminates may need one that a budget protects, for example for its storage.
    if has_no_pods "$1" terminating && may_delete_all_pods "$1"; then
      echo "deleting the remaining pods despite their budgets, as you have agreed; $(remaining_pods "$1")" >&2
      evict_pods "$1" "$2" --disable-eviction
      return
    fi
    if has_passed "$end"; then return 1; fi
    sleep 1
  done
}

has_no_pods() { # NODE KIND
  local pods
  pods=$(pods_to_evict "$1" "$2") && [ -z "$pods" ]
}

# Fails unless each remaining pod has a budget that may be overridden, and none that holds.
may_delete_all_pods() { # NODE
  local agreed budgets pods pod namespace name selector selected overridden='' kept=''
  agreed=$(decision overriddenBudgets)
  pods=$(pods_to_evict "$1") && budgets=$(budget_selectors) && [ -n "$budgets" ] || return
  while read -r namespace name _ selector; do
    selected=$(selected_pods "$namespace" "$selector" "spec.nodeName=$1") || return
    if [[ " $agreed " == *" $namespace/$name "* ]]; then overridden+=" $(words "$selected") "; else kept+=" $(words "$selected") "; fi
  done <<<"$budgets"
  for pod in $pods; do
    [[ $overridden == *" $pod "* && $kept != *" $pod "* ]] || return
  done
}

# Prints the pods of a budget, as NAMESPACE/NAME.
selected_pods() { # NAMESPACE SELECTOR FIELDS
  kubectl_admin get pods --namespace="$1" --selector="${2%,}" --field-selector="$3" --output=name </dev/null | sed "s|^pod/|$1/|"
}

# Prints the PodDisruptionBudgets that allow no eviction and select a pod on the node, as NAMESPACE/NAME.
blocking_budgets() { # NODE
  local namespace name allowed selector evicted selected
  evicted=$(pods_to_evict "$1") || return
  budget_selectors | while read -r namespace name allowed selector; do
    if [ "$allowed" != 0 ]; then continue; fi
    selected=$(selected_pods "$namespace" "$selector" "spec.nodeName=$1")
    if grep --quiet --line-regexp --fixed-strings "$selected" <<<"${evicted:--}"; then echo "$namespace/$name"; fi
  done
}

# Prints the namespace of each PodDisruptionBudget, its name, how many evictions it allows, and its selector with a comma
# after each term. An empty selector selects all pods, and a missing one none.
budget_selectors() {
  # shellcheck disable=SC2016 # variables of the template
  kubectl_admin get poddisruptionbudgets --all-namespaces --output=go-template --template='
    {{- range .items}}{{if or .spec.selector (eq (printf "%v" .spec.selector) "map[]")}}
      {{- .metadata.namespace}} {{.metadata.name}} {{.status.disruptionsAllowed}} {{range $key, $value := .spec.selector.matchLabels}}{{$key}}={{$value}},{{end}}
      {{- range .spec.selector.matchExpressions}}
        {{- if eq .operator "DoesNotExist"}}!{{end}}{{.key}}
        {{- if .values}} {{if eq .operator "NotIn"}}not{{end}}in ({{range $index, $value := .values}}{{if $index}},{{end}}{{$value}}{{end}}){{end}},
      {{- end}}{{"\n"}}
    {{- end}}{{end}}'
}

words() { paste --serial --delimiters=' ' <<<"$1"; } # LINES
