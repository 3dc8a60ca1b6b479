# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Part of the step network: applies the pod network's own manifest. kubectl's kustomize inserts the cluster's settings.
# A running network stays as it is. Only operations/apply_network.sh changes it, one node first.

network_is_applied() {
  if [ -n "$network_policy" ]; then network_exists validatingadmissionpolicy{,binding}/"$network_policy"; else network_exists; fi
}

network_exists() { # [OTHER-OBJECT...]
  kubectl_admin --namespace="$network_namespace" get "${network_workloads[@]}" "$@" --output=name
}

apply_network_once() {
  network_files write
  # Only the policy is missing, so the running version of the network stays.
  if [ -n "$network_policy" ] && network_exists 2>/dev/null; then
    retry_for 120 kubectl_admin apply --filename="/etc/hakube/network/$network_policy_file"
    return
  fi
  render_network
  # A slow API server cannot check the objects in its first minute.
  retry_for 120 kubectl_admin apply --filename=/etc/hakube/network/applied.yaml
}

render_network() {
  chmod 0700 /etc/hakube/network # a chart can generate keys
  download_network
  if [ -n "${helm_version-}" ]; then make_manifest; fi
  kubectl kustomize /etc/hakube/network >/etc/hakube/network/applied.yaml
  grep --quiet --fixed-strings "$network_proof" /etc/hakube/network/applied.yaml
}

# Several checksums are right if a mirror may still have the release of an earlier hakube.
download_network() {
  local found kind=manifest
  if [ -n "${helm_version-}" ]; then kind=chart; fi
  take_download "$network_url" "/etc/hakube/network/$network_file" "${network_curl[@]}"
  found=$(sha256sum <"/etc/hakube/network/$network_file")
  [[ " ${network_sha256[*]} " == *" ${found%% *} "* ]] || die "$network_name's $kind does not have the expected checksum"
}

download_network_early() { download_early "$network_url" "${network_curl[@]}"; }

# Helm renders the chart on this machine, without access to the cluster.
make_manifest() {
  local directory
  directory=$(mktemp --directory)
  download_helm "$directory"
  HOME=$directory "$directory/helm" template "$network_name" "/etc/hakube/network/$network_file" \
    --namespace="$network_namespace" --kube-version="$kubernetes_version" \
    --values=/etc/hakube/network/values.yaml >"/etc/hakube/network/$network_name.yaml"
  rm -rf "$directory"
}
