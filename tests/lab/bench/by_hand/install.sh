#!/usr/bin/env bash
# Installs a cluster manually with ssh, openssl and kubeadm. Each stage runs on all machines in parallel.
# `deno task bench goals cluster` compares it with `hakube install`.
#
# Runs in the lab's network, in a directory that only contains the SSH key `key`. Environment variables:
#   MASTERS, WORKERS       names and addresses: "m0=10.88.0.10 m1=..."
#   AUDIT_POLICY           the text of the audit policy
#   TLS_CIPHERS            the cipher suites of API servers and kubelets, with commas
#   KUBERNETES, ETCD, CONTAINERD    versions
#   KUBERNETES_PACKAGES, CONTAINERD_PACKAGES, ETCD_RELEASES, FLANNEL, REGISTRY    the lab's mirrors
#   ETCD_SHA256            checksum of etcd's archive
#   KUBECTL                path of kubectl
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=certificates.sh
. "$here/certificates.sh"
# shellcheck source=configuration.sh
. "$here/configuration.sh"

declare -A address
masters=() workers=()
for node in $MASTERS; do masters+=("${node%=*}") address[${node%=*}]=${node#*=}; done
for node in $WORKERS; do workers+=("${node%=*}") address[${node%=*}]=${node#*=}; done
nodes=("${masters[@]}" "${workers[@]}")
first=${masters[0]}

started=${EPOCHREALTIME/./}
stage() { # NAME: prints the time after a stage
  local now=${EPOCHREALTIME/./}
  printf '%6d ms  %s\n' $(((now - started) / 1000)) "$1"
}

on() { # NODE COMMAND...
  ssh -F none -i key -o BatchMode=yes -o LogLevel=ERROR -o StrictHostKeyChecking=accept-new \
    -o UserKnownHostsFile=known_hosts "ubuntu@${address[$1]}" sudo "${@:2}"
}

on_all() { # FUNCTION NODE...: calls the function for all nodes in parallel
  local node pid failed=0
  local -A pids=()
  for node in "${@:2}"; do
    "$1" "$node" >>"$node.log" 2>&1 &
    pids[$node]=$!
  done
  for node in "${!pids[@]}"; do
    pid=${pids[$node]}
    if ! wait "$pid"; then
      tail -n 20 "$node.log" >&2
      failed=1
    fi
  done
  return $failed
}

retry_for() { # SECONDS COMMAND...: repeats the command until it succeeds
  local end=$((SECONDS + $1))
  shift
  until "$@" >last.log 2>&1; do
    if [ $SECONDS -ge $end ]; then
      cat last.log >&2
      return 1
    fi
    sleep 1
  done
}

admin_kubectl() { "$KUBECTL" --kubeconfig=admin.conf --server="https://${address[$first]}:6443" --request-timeout=10s "$@"; }

prepare_node() {
  tar --create --directory="files/$1" --owner=0 --group=0 . | on "$1" tar --extract --no-overwrite-dir --directory=/
  on "$1" bash -s - "$KUBERNETES" "$KUBERNETES_PACKAGES" "$CONTAINERD_PACKAGES" "$CONTAINERD" <"$here/node.sh"
}

start_etcd() { on "$1" bash -s - "$ETCD" "$ETCD_RELEASES" "$ETCD_SHA256" <"$here/etcd.sh"; }

# Otherwise the other masters would start to pull only when they join.
pull_images() { on "$1" kubeadm config images pull --config=/etc/kubernetes/kubeadm-cluster.yaml; }

# Runs beside the later stages. Otherwise a node would start to pull these only when it has joined.
pull_pod_images() {
  local image images
  images=$(on "$1" kubeadm config images list --kubernetes-version="$KUBERNETES" | grep --extended-regexp '/(pause|kube-proxy|coredns):')
  for image in $images $(sed --quiet 's/^ *image: //p' flannel.yaml | sort --unique); do
    on "$1" ctr --namespace=k8s.io images pull --skip-metadata --hosts-dir=/etc/containerd/certs.d "$image"
  done
}

etcd_is_healthy() {
  on "$first" etcdctl --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/server.crt --key=/etc/etcd/pki/server.key \
    --endpoints="https://${address[$first]}:2379" endpoint health --cluster
}

initialize() { on "$1" kubeadm init --config=/etc/kubernetes/kubeadm.yaml; }
join() { on "$1" kubeadm join --config=/etc/kubernetes/kubeadm.yaml; }

create_certificates
for node in "${nodes[@]}"; do write_files "$node"; done
curl --fail --silent --show-error --location --output flannel.yaml "$FLANNEL"
stage 'certificates and configuration'
on_all prepare_node "${nodes[@]}"
stage 'packages on all nodes'
on_all pull_pod_images "${workers[@]}" &
workers_pulling=$!
on_all pull_images "${masters[@]}" &
pulling=$!
on_all start_etcd "${masters[@]}"
retry_for 120 etcd_is_healthy
wait $pulling
stage 'etcd and images on all masters'
on_all pull_pod_images "${masters[@]}" &
masters_pulling=$!
on_all initialize "$first"
on "$first" cat /etc/kubernetes/admin.conf >admin.conf
stage "kubeadm init on $first"
admin_kubectl apply --filename=flannel.yaml >apply.log
stage 'pod network applied'
on_all join "${nodes[@]:1}"
stage 'kubeadm join on all others at once'
admin_kubectl --request-timeout=0 wait --for=condition=Ready node --all --timeout=300s >wait.log
stage 'all nodes Ready'
wait $workers_pulling
wait $masters_pulling
