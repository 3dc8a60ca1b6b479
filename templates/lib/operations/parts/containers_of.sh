# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# containers_of PROGRAM: prints the IDs of the containers in which a program of this control plane runs or has run, one
# per line. A user's pod can have a container with the same name, so the pod has to match too.
containers_of() {
  local filter
  printf -v filter 'labels."io.kubernetes.%s"=="%s",' pod.namespace kube-system pod.name "$1-$node_name" container.name "$1"
  ctr --namespace=k8s.io containers list --quiet "${filter%,}"
}
