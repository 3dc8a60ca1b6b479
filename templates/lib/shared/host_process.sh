# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# host_process PROGRAM: prints its process ID. Other pods may run the same program, but not in the network of this machine.
host_process() {
  local pid
  for pid in $(pidof "$1"); do
    if [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ]; then
      echo "$pid"
      return 0
    fi
  done
  return 1
}
