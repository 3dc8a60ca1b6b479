# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Finding out whether etcd has lost quorum, or is only slow

# address_answers URL: succeeds if something accepts connections there
address_answers() {
  local address=${1#https://} host
  host=${address%:*} host=${host//[][]/} # an IPv6 address has brackets
  # Another machine chose this URL, so it is an argument and never part of a command.
  # shellcheck disable=SC2016 # expanded by the shell that timeout starts
  timeout 5 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$host" "${address##*:}" 2>/dev/null
}

# quorum_is_lost: call it if etcd does not answer, before you give up on its members. It fails if etcd may only
# be slow: if most members run, or one of them follows a leader. Even a process that hangs accepts connections.
quorum_is_lost() {
  local members voters endpoints endpoint leader running=0
  members=$(voting_members)
  voters=$(grep --count '"id":' <<<"$members") endpoints=$(sed --quiet 's/.*"clientURLs":\["\([^"]*\)".*/\1/p' <<<"$members")
  if [ "$voters" = 0 ]; then
    endpoints="$etcd_endpoint ${other_endpoints//,/ }"
    voters=$(wc --words <<<"$endpoints")
  fi
  for endpoint in $endpoints; do
    if ! address_answers "$endpoint"; then continue; fi
    running=$((running + 1))
    leader=$(etcd_client "$endpoint" endpoint status --write-out=fields | sed --quiet 's/^"Leader" : //p') || true
    if [ "${leader:-0}" != 0 ]; then
      echo "the etcd member at $endpoint follows a leader" >&2
      return 1
    fi
  done
  if [ $running -le $((voters / 2)) ]; then return 0; fi
  echo "$running of $voters etcd members run" >&2
  return 1
}

# Prints a line of JSON for each voting member that this master's member knows. Other members get this list
# from it too, so it does not need quorum. That port offers HTTP/2, but does not speak it.
voting_members() {
  curl --fail --silent --show-error --http1.1 --max-time 10 --noproxy '*' --cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/pki/peer.crt \
    --key /etc/etcd/pki/peer.key "$peer_url/members" | sed 's/},{/}\n{/g' | grep --invert-match '"isLearner":true' || true
}
