# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Backs up etcd: takes a snapshot, encrypts it, uploads it to S3, and reads it back.
#
# A timer starts this script on every master, every ten minutes. Usually it finds a recent snapshot in the bucket,
# and does nothing. When a snapshot is due, the masters take turns. If it fails, the master tries again ten minutes
# later. After half an hour, the next master tries too.
#
# The node's script puts its values in front of this file:
#   bucket_lists        pairs of a URL that may list the files, and their folder. A URL does not say whether its path
#                       starts with the bucket.
#   snapshot_recipient  the public key that encrypts the snapshots. Only its secret key can decrypt them.
#   snapshot_patience   how many minutes this master leaves a snapshot to the others, by the master of the last one
#
#   journalctl --unit=hakube-snapshot    shows what happened on this master
#   /etc/hakube/snapshot.sh now           takes a snapshot now
set -euo pipefail
shopt -s inherit_errexit
umask 077
export PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin LC_ALL=C
export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT=/etc/etcd/pki/ca.crt \
  ETCDCTL_CERT=/etc/etcd/pki/server.crt ETCDCTL_KEY=/etc/etcd/pki/server.key

# The last snapshot of this master also stays here, encrypted.
readonly directory=/var/lib/hakube/backup

main() {
  local newest
  mkdir -p $directory
  exec 9<$directory && flock 9 # the timer and an administrator may start this script at the same time
  trap 'rm -f $directory/snapshot.db* $directory/{answer,problem}' EXIT
  newest=$(list_snapshots | tail --lines=1)
  if [ "${1:-}" = now ] || is_due "$newest"; then
    take_snapshot "$cluster_name-$(date --utc +%Y%m%dT%H%M%SZ)-$node_name.db.age"
  fi
  # This file stays until the snapshot has been read back. So a failed upload is repeated, even if the list shows it.
  if [ -e $directory/unconfirmed ]; then
    upload "$(<$directory/unconfirmed)"
    rm $directory/unconfirmed
    newest=$(list_snapshots | tail --lines=1)
    delete_old_snapshots
  fi
  echo "$newest" >$directory/newest # for hakube status
}

# is_due NEWEST: succeeds if the newest snapshot is too old, and it is this master's turn
is_due() {
  local due time last=none
  due=$(date --reference="$0" +%s) # The first snapshot is due as soon as this script is installed.
  if [ -n "$1" ]; then
    # The name is CLUSTER-20261128T093000Z-MASTER.db.age.
    read -r time last < <(sed -E "s/^$cluster_name-(....)(..)(..T..)(..)(..Z)-(.*).db.age$/\1-\2-\3:\4:\5 \6/" <<<"$1")
    due=$(($(date --date="$time" +%s) + snapshot_seconds))
  fi
  [ "$(date +%s)" -ge $((due + 60 * ${snapshot_patience[$last]:-${snapshot_patience[none]}})) ]
}

take_snapshot() { # NAME
  local file=$directory/snapshot.db data_sum stored_sum
  require_room
  etcdctl get health # fails if this member does not have the latest data
  etcdctl snapshot save $file
  # A snapshot ends with the SHA-256 of its data.
  data_sum=$(head --bytes=-32 $file | sha256sum | cut --characters=-64)
  stored_sum=$(tail --bytes=32 $file | od --address-radix=n --format=x1 --output-duplicates | tr --delete ' \n')
  [ "$data_sum" = "$stored_sum" ] || die 'the snapshot is damaged: check the disk and the memory of this master'
  etcdutl snapshot status $file # reads all keys
  age --recipient "$snapshot_recipient" --output $file.encrypted $file
  rm -f $directory/unconfirmed $directory/*.age $file
  mv $file.encrypted "$directory/$1"
  echo "$1" >$directory/unconfirmed
}

# etcd stops if the disk is full.
require_room() {
  local size room
  size=$(stat --format=%s /var/lib/etcd/member/snap/db)
  room=$(df --output=avail --block-size=1 $directory | tail --lines=1)
  [ "$room" -gt $((2 * size + 1024 ** 3)) ] || die "too little disk space for a snapshot: $((room / 1024 ** 2)) MiB"
}

upload() { # NAME
  local file=$directory/$1 names
  # Buckets with object lock require this second checksum.
  s3 "$file" --upload-file "$file" --header "Content-MD5: $(openssl dgst -md5 -binary "$file" | base64)" "$bucket/$1" ||
    die "$(problem)"
  s3 /dev/null "$bucket/$1" || die "S3 accepted $1, but does not return it: $(problem)"
  cmp --silent "$file" $directory/answer || die "S3 accepted $1, but returns other data"
  names=$(list_snapshots)
  grep --quiet --fixed-strings --line-regexp "$1" <<<"$names" || die "S3 accepted $1, but does not list it"
  echo "uploaded $1"
}

# The newest snapshots always stay, even if they are old.
delete_old_snapshots() {
  local name names
  names=$(list_snapshots | head --lines="-$snapshots_kept")
  for name in $names; do
    s3 /dev/null --request DELETE "$bucket/$name" || die "cannot delete $name: $(problem)"
    echo "deleted $name"
  done
}

# Prints the names of this cluster's snapshots in the bucket. The newest one comes last. A name from the future, for
# example from a master with a wrong clock, would end the schedule.
list_snapshots() {
  list_files | sed --quiet -E "/^$cluster_name-[0-9]{8}T[0-9]{6}Z-[a-z0-9.-]+\.db\.age$/p" | sort |
    awk -v end="$cluster_name-$(date --utc --date=tomorrow +%Y%m%dT%H%M%SZ)" '$0 < end'
}

list_files() {
  local index first=''
  for ((index = 0; index < ${#bucket_lists[@]}; index += 2)); do
    if list_page "${bucket_lists[index]}" "${bucket_lists[index + 1]}"; then
      print_pages "${bucket_lists[index]}" "${bucket_lists[index + 1]}"
      return
    fi
    first=${first:-$(problem)}
  done
  die "$first"
}

# print_pages URL FOLDER: prints the names in the last answer, and in all pages after it
print_pages() {
  local token
  for _ in {1..1000}; do
    xml_values Key | cut --bytes=$((${#2} + 1))-
    [ "$(xml_values IsTruncated)" = true ] || return 0
    token=$(xml_values NextContinuationToken)
    list_page "$1" "$2" "${token:?S3 did not say where its list continues}" || die "$(problem)"
  done
  die 'the list of S3 does not end'
}

# Older versions of curl sign the parameters as they are, so they must be sorted and encoded.
list_page() { # URL FOLDER [TOKEN]
  s3 /dev/null "$1/?${3:+continuation-token=$(url_encode "$3")&}list-type=2&prefix=$(url_encode "$2$cluster_name-")" || return
  grep --quiet '<ListBucketResult' $directory/answer && return
  echo "$1 does not answer with a list of files; check snapshots.s3.url" >$directory/problem
  return 1
}

xml_values() { tr '<' '\n' <$directory/answer | sed --quiet "s/^$1>//p"; } # ELEMENT

url_encode() { # TEXT
  local index character
  for ((index = 0; index < ${#1}; index++)); do
    character=${1:index:1}
    if [[ $character == [A-Za-z0-9._~-] ]]; then printf %s "$character"; else printf '%%%02X' "'$character"; fi
  done
}

# s3 FILE CURL-ARGUMENT...: sends a signed request, and keeps the answer in a file. S3 compares what it receives with the
# checksum of FILE. The keys for S3 are in the configuration of curl, because every user of this machine can see the
# arguments.
s3() {
  local sum status message
  sum=$(sha256sum "$1" | cut --characters=-64)
  : >$directory/answer
  status=$(curl --config /etc/hakube/s3.curl --header "x-amz-content-sha256: $sum" --silent --show-error --retry 3 \
    --connect-timeout 20 --output $directory/answer --write-out '%{http_code}' "${@:2}" 2>$directory/problem) || return
  # For curl, a redirect is no error.
  [[ $status != 2?? ]] || return 0
  message=$(xml_values Message)
  echo "S3: HTTP status $status${message:+: $message}" >$directory/problem
  return 1
}

# Prints why the last request has failed.
problem() { tail --lines=1 $directory/problem; }

die() { # MESSAGE
  echo "$1" >&2
  exit 1
}

main "$@"
