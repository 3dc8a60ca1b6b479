# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Lets machines join the cluster that boot with the output of `hakube user-data`.
#
# A new machine creates a CertificateSigningRequest with the name that it wants to have, its public key and its address.
# This script runs on every master. It answers with two certificates: one with which the machine joins as this node, and
# one with which its kubelet identifies itself to the API servers. It refuses names and addresses that are in use.
#
#   journalctl --unit=hakube-autoscaling    shows which machines have joined
set -euo pipefail
shopt -s inherit_errexit
umask 077
export PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin LC_ALL=C KUBECONFIG=/etc/kubernetes/admin.conf
cd "$RUNTIME_DIRECTORY"

readonly pki=/etc/kubernetes/pki
readonly requests=certificatesigningrequests.certificates.k8s.io

main() {
  local name
  # Server-side, because the other masters may create these objects at the same moment.
  ask apply --server-side --force-conflicts --field-manager=hakube --filename=/etc/hakube/autoscaling.yaml
  # Shows all requests, and then each change. Every node can create requests, and their names can be any text, such as
  # an option for kubectl.
  # After an error, this script exits, and systemd starts it again.
  while IFS=/ read -r _ name; do
    if [[ $name =~ ^[a-z0-9][a-z0-9.-]{0,62}$ ]]; then answer "$name" </dev/null; fi
  done < <(kubectl get $requests --field-selector="spec.signerName=$autoscaling_signer" --watch --output=name)
}

# Uses the API server on this master.
kubectl() { command kubectl --server="https://$private_ip:6443" "$@"; }
ask() { kubectl --request-timeout=20s "$@"; }

answer() { # NAME
  local fields user request addresses reason
  if is_answered "$1"; then return 0; fi
  # What the machine chooses comes last, so that it cannot look like another field.
  fields=$(ask get $requests "$1" --output='jsonpath={.spec.username}{"\n"}{.spec.request}{"\n"}{.metadata.annotations.hakube/addresses}')
  { read -r user && read -r request && read -r addresses; } <<<"$fields"$'\n' # the addresses may be missing
  if base64 --decode <<<"$request" | openssl req -noout -pubkey -out key.pem; then
    reason=$(objection "$1" "$user" "$addresses")
  else
    reason='the request is not valid'
  fi
  if [ -n "$reason" ]; then
    if is_answered "$1"; then return 0; fi # by a faster master
    conclude "$1" approval "{\"conditions\":[{\"type\":\"Denied\",\"status\":\"True\",\"reason\":\"hakube\",\"message\":\"$reason\"}]}"
    echo "refused $1: $reason"
    # The machine tries again after 30 seconds. In some clouds, its name stays the same.
    { sleep 15 && ask delete $requests "$1" --ignore-not-found; } &
  else
    issue "$1" clientAuth 1 >certificates.pem
    issue "$1" serverAuth "$validity_days" "DNS:$1,IP:${addresses//,/,IP:}" >>certificates.pem
    conclude "$1" status "{\"certificate\":\"$(base64 --wrap=0 certificates.pem)\"}"
    echo "accepted $1 at $addresses"
  fi
}

# The first answer counts. Another master may have been faster.
conclude() { # NAME SUBRESOURCE STATUS
  # kubectl 1.31 cannot patch the subresource `approval`.
  ask get $requests "$1" --output=json |
    ask patch --local --filename=- --type=merge --patch="{\"status\":$3}" --output=json |
    ask replace --raw="/apis/certificates.k8s.io/v1/certificatesigningrequests/$1/$2" --filename=- >/dev/null ||
    is_answered "$1"
}

# Also succeeds if the request is gone. Kubernetes deletes old ones.
is_answered() { # NAME
  local state
  state=$(ask get $requests "$1" --ignore-not-found --output='jsonpath=new{.status.conditions[*].type}{.status.certificate}') ||
    return 1
  [ "$state" != new ]
}

# Prints why this machine may not join, or nothing.
objection() { # NAME USER ADDRESSES
  local node address used
  if [ "$2" != "$autoscaling_user" ]; then
    echo 'only machines with the credential in hakube user-data may join' && return
  fi
  if [[ $1 != "$autoscaling_prefix"?* ]]; then echo "the name of the node must start with $autoscaling_prefix" && return; fi
  # With "system:node:", it must fit into the 64 characters of a certificate's common name.
  if [ ${#1} -gt 52 ]; then echo 'the name of the node is too long' && return; fi
  if api_has -checkhost "$1"; then echo 'the API has this name' && return; fi
  node=$(ask get node "$1" --ignore-not-found --output=name)
  if [ -n "$node" ]; then echo 'the cluster has a node with this name' && return; fi
  if [[ ! $3 =~ ^[0-9a-f.:]+(,[0-9a-f:]+)?$ ]]; then echo 'the address is not valid' && return; fi
  used=$(ask get nodes --output='jsonpath={.items[*].status.addresses[*].address}')
  for address in ${3//,/ }; do
    # The same address can be written in several ways.
    if [ "$(getent ahosts "$address" | awk 'NR == 1 { print $1 }')" != "$address" ] ||
      [[ " $used " == *" $address "* ]] || api_has -checkip "$address"; then
      echo "another machine has the address $address" && return
    fi
    if ! has_key "$address"; then echo "no machine with this key answers at $address, port 10250" && return; fi
  done
}

# Whether clients expect an API server there, for example kubernetes.default.svc.
api_has() { # -checkhost NAME | -checkip ADDRESS
  # If openssl fails, the machine must not get the name. Its exit code depends on its version.
  [[ $(openssl x509 -in $pki/apiserver.crt -noout "$@") != *' does NOT match '* ]]
}

# The new machine listens on the port of the kubelet, with the key of its request.
has_key() { # ADDRESS
  local host=$1
  if [[ $host == *:* ]]; then host=[$host]; fi
  timeout 10 openssl s_client -connect "$host:10250" </dev/null 2>/dev/null |
    openssl x509 -noout -pubkey 2>/dev/null | cmp --silent - key.pem
}

issue() { # NAME PURPOSE DAYS [ALTERNATIVE-NAMES]
  openssl x509 -new -force_pubkey key.pem -subj "/O=system:nodes/CN=system:node:$1" -days "$3" \
    -CA $pki/signing-ca.crt -CAkey $pki/ca.key -set_serial "0x$(openssl rand -hex 15)" -extfile <(
      printf '%s\n' basicConstraints=critical,CA:FALSE keyUsage=critical,digitalSignature "extendedKeyUsage=$2" \
        ${4:+"subjectAltName=$4"}
    )
}

main "$@"
