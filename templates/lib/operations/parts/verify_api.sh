# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# API servers, directly and through the load balancer

# readyz HOST:PORT: runs the health check that a load balancer should use
readyz() {
  curl --silent --show-error --fail --output /dev/null --max-time 5 --noproxy '*' --cacert /etc/kubernetes/pki/ca.crt "https://$1/readyz"
}

api_servers_are_ready() {
  local name address output
  while read -r name address; do
    output=$(readyz "$address:6443" 2>&1) || report_problem "the API server of $name is not ready: $output"
  done < <(masters)
}

# fingerprint HOST:PORT: prints the fingerprint of the certificate used there. Each API server has its own.
fingerprint() { timeout 5 openssl s_client -connect "$1" </dev/null 2>/dev/null | openssl x509 -noout -fingerprint -sha256; }

load_balancer_reaches_masters() {
  local name address seen failed unseen tries=$((6 * ${#master_names[@]}))
  declare -A who
  while read -r name address; do
    seen=$(fingerprint "$address:6443") && who[$seen]=$name
  done < <(masters)
  for ((i = 0; i < tries; i++)); do
    readyz "$control_plane_endpoint" || echo failed
    seen=$(fingerprint "$control_plane_endpoint") || continue
    echo "${who[$seen]:-unknown}"
  done | sort | uniq --count >"$bundle/answers"
  failed=$(awk '$2 == "failed" { print $1 }' "$bundle/answers")
  if [ -n "$failed" ]; then report_problem "$control_plane_endpoint was not ready in $failed of $tries tries"; fi
  if grep --quiet unknown "$bundle/answers"; then report_problem "something that is not a master answers at $control_plane_endpoint"; fi
  report_detail "answered: $(awk '$2 != "failed" { printf "%s%s (%d)", separator, $2, $1; separator = ", " }' "$bundle/answers")"
  # A virtual IP is on one master at a time, and the load balancer on a master prefers that master.
  if [ "$load_balancer" = external ]; then
    # Not a problem by itself: some load balancers send each client to the same server.
    unseen=$(printf '%s\n' "${who[@]}" | sort | comm -23 - <(awk '{ print $2 }' "$bundle/answers" | sort) | paste --serial --delimiters=' ')
    if [ -n "$unseen" ]; then report_detail "no answer came from $unseen; make sure that the load balancer uses them, and test it with hakube drill"; fi
  fi
}
