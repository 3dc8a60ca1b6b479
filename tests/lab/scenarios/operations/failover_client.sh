# shellcheck shell=bash
# failover_client.sh HOST:PORT MASTER FILE: uses the API from w0 while a master loses power. FILE gets content when the
# client is connected to this master. Each line of the output has an event and its time in seconds since 1970.
readonly server=$1 master=$2 watch_file=$3

get_node() { timeout 70 kubectl --kubeconfig=/etc/kubernetes/kubelet.conf --server="https://$server" get --raw "/api/v1/nodes?fieldSelector=metadata.name=w0$1" "${@:2}"; }

# An idle watch of Kubernetes' Go client. Only the certificate of this master contains its name.
use_open_connection() {
  until [ -s "$watch_file" ] || [ $SECONDS -gt 60 ]; do
    # haproxy chooses the master with the fewest connections, so give the others some more.
    sleep 10 <>"/dev/tcp/${server/://}" &
    get_node '&watch=true' --tls-server-name="$master" >"$watch_file"
  done
  until get_node '' >/dev/null || [ $SECONDS -gt 120 ]; do sleep 0.1; done
  echo "reconnected $EPOCHREALTIME"
}

# Reads the heartbeat (Lease) of w0.
use_new_connection() {
  local start=$EPOCHREALTIME lease
  lease=$(curl --silent --fail --connect-timeout 1.5 --max-time 3 --cacert /etc/kubernetes/pki/ca.crt \
    --cert /var/lib/kubelet/pki/kubelet-client-current.pem \
    "https://$server/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/w0")
  if [[ $lease =~ '"renewTime": "'([^Z]+Z) ]]; then
    date --date="${BASH_REMATCH[1]}" '+heartbeat %s.%N'
  else
    echo "failed $start"
  fi
}

use_open_connection &
until [ -s "$watch_file" ] || [ $SECONDS -gt 60 ]; do sleep 0.1; done
for _ in {1..160}; do
  use_new_connection &
  sleep 0.25
done
echo "end $EPOCHREALTIME"
wait
rm "$watch_file"
