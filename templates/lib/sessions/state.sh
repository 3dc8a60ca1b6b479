# shellcheck shell=bash
# Reads the state of a node in a running cluster. hakube starts this as root, as the command of an SSH
# session, after shared_keys.sh and the files in state/. It changes nothing.
#
# The protocol on standard input and output, one message per line:
#   node       {"hakube":"state","protocol":1}
#   installer  etcd                         the etcd members and their health
#              master LB:PORT HOST:PORT...  the health of this master; HOST:PORT is an API server
#              status LB:PORT HOST:PORT...  both, and the nodes and pods of the cluster
#              in_effect PATTERN...         the services and settings of this node, and the checksums of these files
#              exits service|pod NAME       the last errors of a program that does not run
#              accepted PRIVATE-IP          what its firewall accepts; see ../preflight/firewall.sh
#              stored                       the settings that the cluster stores
#              pod_network NAMESPACE        the objects of the pod network
#              network_pods NAMESPACE       its pods
#              certificates                 the cluster's certificates on this node
#              versions                     the versions that an upgrade depends on
#              settings                     the settings that kubeadm stores, and those that differ on this master
#              adoption [CONFIG [PATCHES]]  how kubeadm and people have set up this node and its cluster
#              keys                         the CAs that kubeadm created, and their keys
#              recovery                     the keys that this master has got from the assets
#              ready HOST:PORT [PAUSE]      the answer of this API server to /readyz; the next request waits this many seconds
#              workloads                    what decides whether a drain succeeds
#              attachments                  the nodes to which volumes are attached
#              old_ca                       since when this API server is confirmed by a CA that was removed
#              pod_starts                   when the containers of each pod have started
#              deprecated_apis              the old APIs that clients have asked this API server for
#              charts                       the metadata of the charts that Helm has installed
#              reboot_need                  why this node needs a reboot
#              quit
#   node       one line of JSON per request: the output of programs in base64, empty if they do not answer
set -uo pipefail
umask 077
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
# Only the cluster's CAs count here. Loading those of the system takes most of the time of openssl.
export SSL_CERT_FILE=/dev/null
# kubectl, kubeadm and etcdctl run side by side and only briefly. With one thread each, they take less processor time.
export GOMAXPROCS=1

# output_of COMMAND...: prints its standard output as a JSON string. Even a program that fails may print
# something useful.
output_of() {
  printf '"'
  "$@" 2>/dev/null </dev/null | base64 --wrap=0
  printf '"'
}

# answer NAME COMMAND... [-- NAME COMMAND...]...: prints a line of JSON with the output of each command. A
# dead machine takes seconds to time out, so all commands run at once.
answer() {
  local separator='{' name files=() words=() file
  while [ $# -gt 0 ]; do
    name=$1 words=()
    shift
    while [ $# -gt 0 ] && [ "$1" != -- ]; do words+=("$1") && shift; done
    shift || true
    exec {file}< <(printf '%s"%s":"' "$separator" "$name" && exec base64 --wrap=0 < <("${words[@]}" 2>/dev/null </dev/null))
    files+=("$file") separator='",'
  done
  cat "${files[@]/#//dev/fd/}"
  for file in "${files[@]}"; do exec {file}<&-; done
  printf '"}\n'
}

status() { # LB:PORT HOST:PORT...
  local etcd master cluster
  exec {etcd}< <(etcd) {master}< <(measure=etcd_waits master "$@") {cluster}< <(cluster)
  printf '{"etcd":%s,"master":%s,"cluster":%s}\n' "$(cat <&"$etcd")" "$(cat <&"$master")" "$(cat <&"$cluster")"
  exec {etcd}<&- {master}<&- {cluster}<&-
}

main() {
  local words
  printf '{"hakube":"state","protocol":1}\n'
  # After two minutes without a request, the installer is gone.
  while read -r -t 120 -a words; do
    case ${words[0]:-} in
      etcd | master | status | in_effect | accepted | stored | pod_network | network_pods | certificates | versions | settings | adoption | keys | recovery | ready | workloads) "${words[@]}" ;;
      attachments | old_ca | pod_starts | deprecated_apis | charts | reboot_need | exits) "${words[@]}" ;;
      quit) break ;;
      *) printf '{"error":"unknown request"}\n' ;;
    esac
  done
}

main
