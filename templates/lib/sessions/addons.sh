# shellcheck shell=bash
# Reads the add-ons of a cluster. hakube starts this as root on a master, as the command of an SSH session, after
# shared/addon_objects.sh. It changes nothing.
#
# The protocol on standard input and output, one message per line:
#   node       {"hakube":"addons","protocol":1}
#   installer  addons
#   node       the output of addon_records and describe_objects in base64, or null if the API server does not answer
set -uo pipefail
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C

readonly own_server=$1

kube() { timeout 25 kubectl --kubeconfig=/etc/kubernetes/admin.conf --server="https://$own_server" "$@"; }

addons() {
  local records objects
  if records=$(addon_records) && objects=$(recorded_objects <<<"$records" | sort --unique | as_manifest | describe_objects); then
    printf '{"records":"%s","objects":"%s"}\n' "$(base64 --wrap=0 <<<"$records")" "$(base64 --wrap=0 <<<"$objects")"
  else
    echo null
  fi
}

printf '{"hakube":"addons","protocol":1}\n'
if read -r -t 120 request && [ "$request" = addons ]; then addons 2>/dev/null </dev/null; fi
