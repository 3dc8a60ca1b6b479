# shellcheck shell=bash
# Writes to the API through the load balancer several times per second while a master is down. hakube
# starts this as root on another master, as the command of an SSH session. It writes small ConfigMaps and
# deletes them at the end.
#
# The protocol on standard input and output, one message per line:
#   node       {"hakube":"availability-probe","protocol":1}
#   installer  begin LB:PORT
#   node       {"id":1,"at":1764288000.123456,"seconds":0.034,"status":201}   for each write: when it started, how
#              long it took, and the HTTP status (0 if there was no answer)
#   installer  end
#   node       {"end":true,"there":[1,2]}                                     the writes that can be read at the end
# Exits when the installer disconnects.
set -uo pipefail
umask 077
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C

readonly label=app.kubernetes.io/managed-by=hakube-drill

extract_credentials() {
  directory=$(mktemp --directory /run/hakube-availability-probe.XXXXXX)
  trap clean_up EXIT
  sed -n 's/^ *client-certificate-data: //p' /etc/kubernetes/admin.conf | base64 --decode >"$directory/client.crt"
  sed -n 's/^ *client-key-data: //p' /etc/kubernetes/admin.conf | base64 --decode >"$directory/client.key"
}

clean_up() {
  wait
  remove_all
  rm -rf "$directory"
}

# request SECONDS CURL-OPTION... PATH: sends a request; --output says where the answer goes
request() {
  curl --silent --noproxy '*' --connect-timeout 1 --max-time "$1" --cacert /etc/kubernetes/pki/ca.crt \
    --cert "$directory/client.crt" --key "$directory/client.key" "${@:2:$#-2}" \
    "https://$balancer/api/v1/namespaces/kube-system/configmaps${!#}"
}

# Tries several times, because a master may be down.
remove_all() {
  local _
  for _ in {1..10}; do
    if request 10 --fail --output /dev/null --request DELETE "?labelSelector=$label"; then return 0; fi
    sleep 1
  done
}

write() { # ID
  local at=$EPOCHREALTIME result status seconds
  result=$(request 2 --output /dev/null --write-out '%{http_code} %{time_total}' --header 'Content-Type: application/json' \
    --data '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"hakube-drill-'"$1"'","labels":{"'"${label%=*}"'":"'"${label#*=}"'"}}}' '')
  read -r status seconds <<<"$result"
  printf '{"id":%d,"at":%s,"seconds":%s,"status":%d}\n' "$1" "$at" "${seconds:-2}" "$((10#${status:-0}))"
}

readable_writes() {
  local _ answer
  for _ in {1..10}; do
    if answer=$(request 20 --fail --output - "?labelSelector=$label"); then
      grep --only-matching '"name": *"hakube-drill-[0-9]*"' <<<"$answer" | sed 's/.*-\([0-9]*\)"/\1/' | paste --serial --delimiters=,
      return 0
    fi
    sleep 1
  done
}

# Starts a write every 150 ms, even if the previous one has no answer yet. Otherwise one hanging write
# would hide that others succeed.
write_until_stopped() {
  local id=0 word result
  while true; do
    read -r -t 0.15 word
    result=$?
    # The only request here is `end`. Any part of it counts, because a read that times out can drop a letter.
    if [ $result = 0 ] || [ -n "$word" ]; then return 0; fi
    if [ $result -le 128 ]; then exit; fi # the installer has disconnected
    id=$((id + 1))
    write $id &
  done
}

main() {
  local word there
  printf '{"hakube":"availability-probe","protocol":1}\n'
  read -r -t 120 word balancer || return 0
  [ "$word" = begin ] || return 0
  extract_credentials
  remove_all
  write_until_stopped
  wait
  there=$(readable_writes)
  printf '{"end":true,"there":[%s]}\n' "$there"
}

main
