# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Reads ConfigMaps, and puts their old data back.

# shellcheck disable=SC2034 # the operations use it
readonly old_kubelet_configmap=/var/lib/hakube/old-kubelet-config.json

# Prints the data of a ConfigMap as JSON, or nothing if there is none.
stored_configmap() { kubectl_admin --namespace=kube-system get configmap "$1" --ignore-not-found --output='jsonpath={.data}'; } # NAME

restore_configmap() { # NAME DATA
  kubectl_admin --namespace=kube-system patch configmap "$1" --type=merge --patch-file=/dev/stdin <<<"{\"data\":$2}"
}
