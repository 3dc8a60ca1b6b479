# Moves etcd snapshots between a master and the admin machine, and claims masters for an operation that stops
# etcd. hakube starts this as root, as the command of an SSH session.
#
# A snapshot contains the whole state of the cluster. So only root can read it here, and it is deleted when it
# has been sent or restored.
#
# The protocol on standard input and output, one message per line:
#   node       {"hakube":"snapshot","protocol":1}
#   installer  take                    a snapshot of this node's running etcd member
#              keep TOKEN              a snapshot of a stopped member's data; a copy stays here
#              put TOKEN SIZE SHA256   announces a snapshot to restore
#              fetch CONFIGURATION CA  downloads a file with this configuration of curl and this CA, both in base64
#              ask TOKEN               whether the data here is from the restore TOKEN
#              revision                the newest revision of the data here
#              claim COMMAND SOURCE TOKEN REVISION WHO OTHER
#                                      claims this master, unless it has a claim with a token other than OTHER
#              release TOKEN           removes the claim TOKEN, and what the operation has prepared
#              quit
#   node       to `take` and `keep`    {"busy":BYTES} from time to time, {"answer":"taken","size":BYTES, ...}, then the snapshot
#              to `fetch`              {"busy":BYTES} from time to time, {"answer":"fetched","size":BYTES}, then the file
#              to `put`                {"answer":"ready"}, and after the snapshot {"answer":"stored"};
#                                      {"answer":"present"} if it is here or restored already
#              to `ask`                {"answer":"present"} or {"answer":"absent"}
#              to `revision`           {"answer":"revision","revision":"123"}
#              to `claim`, `release`   {"answer":"done"}
#              to any                  {"answer":"refused","reason":"..."}
set -euo pipefail
umask 077
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
readonly snapshots=/var/lib/hakube/snapshots data=/var/lib/etcd claim=/var/lib/hakube/claim

refuse() {
  printf '{"answer":"refused","reason":"%s"}\n' "$(tr --delete '"\\\n' <<<"$1" | head --bytes=400)"
  exit 0
}

# Runs etcdctl against this node's own member.
etcd_client() {
  local pki=/etc/etcd/pki
  /usr/local/bin/etcdctl --endpoints=https://127.0.0.1:2379 --dial-timeout=5s \
    --cacert=$pki/ca.crt --cert=$pki/server.crt --key=$pki/server.key "$@"
}

require_room() { # BYTES
  local room
  room=$(($(df --block-size=1 --output=avail $snapshots | tail --lines=1)))
  if [ "$room" -lt $(($1 + 67108864)) ]; then
    refuse "the snapshot needs $(($1 / 1048576)) MiB, but $snapshots has only $((room / 1048576)) MiB free"
  fi
}

# with_progress FILE COMMAND...: runs the command, and prints the size of the file twice per second
with_progress() {
  local file=$1 program size
  shift
  "$@" >"$work/output" 2>"$work/errors" </dev/null &
  program=$!
  while kill -0 $program 2>/dev/null; do
    size=$(stat --format=%s "$file" 2>/dev/null) || size=0
    printf '{"busy":%s}\n' "$size"
    sleep 0.5
  done
  wait $program || refuse "${1##*/} failed: $(tail --lines=1 "$work/errors")"
}

# Creates a temporary directory that is deleted when this program exits. If the program is killed, the next
# one deletes it.
make_work_directory() {
  local old
  mkdir -p $snapshots
  for old in "$snapshots"/work.*; do
    if [ -d "$old" ] && ! kill -0 "${old##*.}" 2>/dev/null; then rm -rf "$old"; fi
  done
  work=$snapshots/work.$$
  mkdir -p "$work"
  trap 'rm -rf "$work"' EXIT
}

take() {
  local size status
  make_work_directory
  status=$(etcd_client --command-timeout=10s endpoint status --write-out=json 2>/dev/null) || refuse "this node's member of etcd does not answer"
  size=$(sed --quiet 's/.*"dbSize":\([0-9]*\).*/\1/p' <<<"$status")
  require_room "${size:-0}"
  # etcdctl writes to this name, and renames the file when it is complete.
  with_progress "$work/snapshot.db.part" etcd_client snapshot save "$work/snapshot.db"
  send "$work/snapshot.db" "$status"
}

# A member that restarts without quorum answers no clients, but its data is complete. A snapshot ends with
# the SHA-256 of the data, in 32 bytes, so this function adds it like etcd does.
keep() { # TOKEN
  local db=$data/member/snap/db file=$snapshots/$1.db
  make_work_directory
  if [ ! -f "$file" ]; then
    if systemctl is-active --quiet etcd; then refuse 'etcd is still running on this node'; fi
    [ -f $db ] || refuse 'there is no etcd data on this node'
    require_room "$(stat --format=%s $db)"
    with_progress "$work/snapshot.db" copy_with_checksum $db "$work/snapshot.db"
    mv "$work/snapshot.db" "$file"
  fi
  send "$file" ''
}

copy_with_checksum() { # FROM TO
  local sum
  sum=$(tee "$2" <"$1" | sha256sum | sed 's/ .*//; s/../\\x&/g')
  # shellcheck disable=SC2059 # the format is the bytes
  printf "$sum" >>"$2"
}

send() { # FILE ENDPOINT-STATUS
  with_progress "$1" /usr/local/bin/etcdutl snapshot status "$1" --write-out=json
  printf '{"answer":"taken","size":%s,"contents":"%s","status":"%s"}\n' "$(stat --format=%s "$1")" \
    "$(base64 --wrap=0 "$work/output")" "$(base64 --wrap=0 <<<"$2")"
  cat "$1"
}

# The configuration contains the keys for S3, so it must not be in curl's arguments.
fetch() { # CONFIGURATION CA
  type curl >/dev/null || refuse 'curl is missing: apt-get install curl'
  make_work_directory
  cd "$work"
  base64 --decode <<<"$1" >curl
  base64 --decode <<<"$2" >ca.crt
  ulimit -f 10000000 # 10 GB, because etcd stops if the disk is full
  with_progress file curl --config curl --fail --silent --show-error --retry 3 --connect-timeout 20 --output file \
    --write-out '%{http_code}'
  # For curl, a redirect is no error.
  [ "$(<"$work/output")" = 200 ] || refuse "S3 answered with HTTP status $(<"$work/output"); check snapshots.s3.url"
  printf '{"answer":"fetched","size":%s}\n' "$(stat --format=%s file)"
  cat file
}

put() { # TOKEN SIZE SHA256
  local file=$snapshots/$1.db
  make_work_directory
  if is_restored "$1" || sha256sum --check --status <<<"$3  $file" 2>/dev/null; then
    printf '{"answer":"present"}\n'
    return 0
  fi
  require_room "$2"
  printf '{"answer":"ready"}\n'
  head --bytes="$2" >"$work/snapshot.db"
  sha256sum --check --status <<<"$3  $work/snapshot.db" || refuse 'the snapshot arrived incomplete'
  mv "$work/snapshot.db" "$file"
  sync "$file"
  printf '{"answer":"stored"}\n'
}

ask() { # TOKEN
  if is_restored "$1"; then printf '{"answer":"present"}\n'; else printf '{"answer":"absent"}\n'; fi
}

# Succeeds if the data here is from the restore with this token.
is_restored() { [ -d $data/member ] && grep --quiet --line-regexp "ETCD_INITIAL_CLUSTER_TOKEN=$1" /etc/etcd/initial-cluster.env 2>/dev/null; }

# Without quorum, etcd answers no clients, but it shows its metrics. etcdutl can only read the data of a
# stopped member. If neither works, the answer is 0: damaged data must not prevent a restore.
revision() {
  local db=$data/member/snap/db revision=''
  if [ -f $db ]; then
    revision=$(curl --fail --silent --max-time 5 --noproxy '*' http://127.0.0.1:2381/metrics |
      sed --quiet 's/^etcd_debugging_mvcc_current_revision //p') ||
      revision=$(timeout 100 /usr/local/bin/etcdutl snapshot status $db --write-out=json 2>/dev/null |
        sed --quiet 's/.*"revision":\([0-9]*\).*/\1/p') || true
  fi
  # The metrics write large numbers as 1.00000005e+09.
  printf '{"answer":"revision","revision":"%.0f"}\n' "${revision:-0}"
}

# The claim is one line with these words and the time. OTHER is `-`, or the claim to take over.
claim() { # COMMAND SOURCE TOKEN REVISION WHO OTHER
  local command='' token='' who at
  mkdir -p ${claim%/*}
  exec 9<${claim%/*}
  flock 9
  if [ -f $claim ]; then read -r command _ token _ who at <$claim; fi
  if [ -n "$token" ] && [ "$token" != "$3" ] && [ "$token" != "$6" ]; then
    refuse "claimed by hakube etcd $command, which $who started at $at"
  fi
  if [ "$token" != "$3" ]; then
    TZ=UTC printf '%s %s %s %s %s %(%FT%TZ)T\n' "${@:1:5}" -1 >$claim.new
    sync $claim.new
    mv $claim.new $claim
  fi
  exec 9<&-
  printf '{"answer":"done"}\n'
}

release() { # TOKEN
  local token=''
  if [ -f $claim ]; then read -r _ _ token _ <$claim; fi
  if [ "$token" = "$1" ]; then
    rm -rf "$data/restoring-$1" "$data/restoring-$1.incomplete" "$snapshots/$1.db"
    rm $claim
  fi
  printf '{"answer":"done"}\n'
}

main() {
  local line words base64='[A-Za-z0-9+/]+={0,2}' number='[1-9][0-9]{0,14}' token='[A-Za-z0-9-]{1,100}' word='[A-Za-z0-9@._-]{1,200}'
  printf '{"hakube":"snapshot","protocol":1}\n'
  # After ten minutes without a request, the installer is gone.
  while read -r -t 600 line; do
    [[ $line =~ ^(take|revision|(ask|keep|release)\ $token|put\ $token\ $number\ [0-9a-f]{64}|fetch\ $base64\ $base64|claim(\ $word){6}|quit)$ ]] ||
      refuse 'unknown request'
    read -ra words <<<"$line"
    case ${words[0]} in
      quit) break ;;
      *) "${words[@]}" ;;
    esac
  done
}

main
