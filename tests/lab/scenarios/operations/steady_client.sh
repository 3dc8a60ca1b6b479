#!/usr/bin/env bash
#
# steady_client.sh SERVER DIRECTORY PAUSE
#
# Increments a number in the cluster and reads it back until the file DIRECTORY/stop exists. Each request uses a new
# connection. Prints one line per request: milliseconds since 1970, `write` or `read`, then `ok`, `failed` or `lost`,
# and the reason. For a write that is `ok`, the last word is the revision. PAUSE is the seconds after each read.
set -uo pipefail
server=$1 directory=$2 pause=$3
readonly address=$server/api/v1/namespaces/default/configmaps

request() {
  curl --silent --show-error --fail-with-body --max-time 15 --cacert "$directory/ca.crt" \
    --cert "$directory/client.crt" --key "$directory/client.key" "$@" 2>&1
}

report() { # REQUEST RESULT [REASON]
  printf '%s %s %s %s\n' "${started%???}" "$1" "$2" "$(tr '\n' ' ' <<<"${3:-}" | cut --characters=1-200)"
}

# increment NUMBER: succeeds only if NUMBER is still stored, so that a new write cannot hide a lost one.
increment() {
  request --request PATCH --header 'Content-Type: application/json-patch+json' --data @- "$address/steady" <<EOF
[{"op": "test", "path": "/data/number", "value": "$1"}, {"op": "replace", "path": "/data/number", "value": "$(($1 + 1))"}]
EOF
}

# Sets `response`, and `stored` to the number in it.
read_number() {
  response=$(request "$address/steady") && [[ $response =~ \"number\":\ ?\"([0-9]+)\" ]] && stored=${BASH_REMATCH[1]}
}

# Create the object first. These requests are not counted.
until read_number; do
  if [ -e "$directory/stop" ]; then exit 1; fi
  request --header 'Content-Type: application/json' --data '{"metadata":{"name":"steady"},"data":{"number":"0"}}' \
    "$address" >/dev/null
  sleep 0.2
done
confirmed=$stored
until [ -e "$directory/stop" ]; do
  started=${EPOCHREALTIME/./}
  if response=$(increment "$confirmed"); then
    confirmed=$((confirmed + 1))
    [[ $response =~ \"resourceVersion\":\ ?\"([0-9]+)\" ]]
    report write ok "${BASH_REMATCH[1]}"
  else
    report write failed "$response"
  fi
  started=${EPOCHREALTIME/./}
  if read_number; then
    # A write without an answer may have succeeded, so the number can also be higher.
    if [ "$stored" -ge "$confirmed" ]; then report read ok; else report read lost "wrote $confirmed, read $stored"; fi
    confirmed=$stored
  elif [[ $response == *'"NotFound"'* ]]; then
    report read lost 'the object no longer exists'
  else
    report read failed "$response"
  fi
  sleep "$pause"
done
