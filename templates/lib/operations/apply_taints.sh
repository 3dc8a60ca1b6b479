# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Adds and removes taints, one node after another. Runs on one master. In run.json, `taints` has a word for each node:
# its name and the arguments for `kubectl taint`, separated by commas.

apply_taints_steps() {
  hook taints 3600 change_taints
}

change_taints() {
  local word changes
  if [[ "$(decision taints) " =~ :NoExecute[,\ ] ]]; then assert_network_stays; fi
  for word in $(decision taints); do
    IFS=, read -ra changes <<<"$word"
    retry_for 60 in_new_shell taint_node "${changes[@]}"
  done
}

# kubectl fails for a taint that is gone already, for example in an interrupted run.
taint_node() { # NODE CHANGE...
  local present change changes=()
  present=$(kubectl_admin get node "$1" --output='jsonpath={range .spec.taints[*]} {.key}:{.effect}-{end}')
  for change in "${@:2}"; do
    if [[ $change != *- || "$present " == *" $change "* ]]; then changes+=("$change"); fi
  done
  if [ ${#changes[@]} -gt 0 ]; then kubectl_admin taint node "$1" --overwrite "${changes[@]}" && note_change; fi
}

# flannel's own manifest does not tolerate NoExecute, so the node would lose its pod network.
assert_network_stays() {
  local effects
  if [ "$network_name" != flannel ]; then return 0; fi
  effects=$(kubectl_admin --namespace=kube-flannel get daemonset kube-flannel-ds --output='jsonpath={.spec.template.spec.tolerations}')
  [ "$effects" != '[{"effect":"NoSchedule","operator":"Exists"}]' ] ||
    die 'a taint with NoExecute would evict flannel; to let it stay, set podNetwork.version, and run hakube apply again'
}
