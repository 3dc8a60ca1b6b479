# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# flannel tells the other nodes its MAC address only when it starts. Restored data can have that of a machine that
# was replaced since. The kubelet starts flannel again, and its routes stay in the meantime.
restart_flannel() {
  local pid
  if pid=$(host_process flanneld); then kill -s TERM "$pid" || true; fi # it may just have exited
}
