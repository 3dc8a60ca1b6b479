# shellcheck shell=bash disable=SC2154 # pack_store comes from shared/pack_store.sh
# Receives a pack. hakube starts this as root on a master, as the command of an SSH session, after shared/pack_store.sh.
#
# The protocol on standard input and output. Each answer is one line of JSON:
#   survey PACK ADDRESS:PORT  the packs here, whether this one is complete, and whether the web server answers
#   parts sizes|contents      the parts here, and the free space; `contents` leaves out those with a wrong checksum
#   show PACK PATH            a small file of a pack, in base64
#   put SHA256 OFFSET LENGTH  the rest of a part. Its bytes follow the request
#   offer NAME ADDRESS:PORT PEM
#                             serves the parts to the other masters until this session ends. NAME is a random path
#   renew                     says that hakube is still there, so that the offer goes on
#   take SHA256 SIZE CA CONFIGURATION
#                             downloads a part from such an offer. Both files are for curl, and in base64 like PEM
#   publish PACK DESCRIPTION  lets the web server see a pack whose parts are all here
#
# The first three change nothing. If the connection breaks, all that has arrived stays.
set -euo pipefail
umask 022
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C

main() {
  # hakube checks its file between two requests, which can take minutes.
  local words patience=3600
  printf '{"hakube":"pack","protocol":1}\n'
  while read -r -t $patience -a words; do
    case ${words[0]:-} in
      survey | parts | show | put | offer | take | publish) "${words[@]}" ;;
      renew) echo '{}' ;;
      *) exit 2 ;;
    esac
  done
}

survey() { # PACK ADDRESS:PORT
  local pack packs='' complete=false status
  for pack in $(stored_packs); do
    packs+="$pack $(awk '$1 == "kubernetes" || $1 == "created" { printf "%s ", $2 }' "$pack_store/site/$pack/hakube-pack.txt"),"
  done
  if is_complete "$1"; then complete=true; fi
  # Without a login, a working server answers 401.
  status=$(curl --silent --globoff --noproxy '*' --max-time 3 --cacert /etc/hakube/pack/ca.pem --output /dev/null \
    --write-out '%{http_code}' "https://$2/" 2>/dev/null || true)
  printf '{"packs":"%s","isComplete":%s,"status":"%s"}\n' "$packs" $complete "$status"
}

# Whether the web server sees each file of the pack, in the right size. Another pack may have replaced a manifest.
is_complete() { # PACK
  local site=$pack_store/site
  [ -f "$site/$1/hakube-pack.txt" ] || return 1
  awk 'FILENAME == "-" { size[$2] = $1; next }
    $1 == "part" && ($4 in size ? size[$4] != $3 && $4 !~ /\/manifests\// : 1) { exit 1 }' - "$site/$1/hakube-pack.txt" \
    < <(find "$site/$1" -type f -printf '%s %P\n' && find "$site/v2/" -type f -printf '%s v2/%P\n' 2>/dev/null)
}

parts() { # sizes|contents
  local place=$pack_store/parts found='' damaged=''
  if [ -d "$place" ]; then
    found=$(find "$place" -type f -printf '%f %s,')
    if [ "$1" = contents ]; then
      damaged=$(cd "$place" && find . -type f ! -name '*.*' -printf '%f\n' | xargs --no-run-if-empty nice sha256sum |
        awk '$1 != $2 { printf "%s,", $2 }')
    fi
  fi
  until [ -d "$place" ]; do place=${place%/*}; done
  printf '{"parts":"%s","damaged":"%s","free":%d}\n' "$found" "$damaged" \
    "$(df --block-size=1 --output=avail "$place" | tail --lines=1)"
}

show() { printf '{"content":"%s"}\n' "$(base64 --wrap=0 "$pack_store/site/$1/$2" 2>/dev/null)"; } # PACK PATH

# Each byte goes to its own position. So a session that has not noticed its end yet cannot damage the part.
# The next part already arrives while this one is checked. hakube sends no other request before it has all answers.
put() { # SHA256 OFFSET LENGTH
  local part=$pack_store/parts/$1 problem code=0
  [ -d "$pack_store/parts" ] || mkdir -p "$pack_store"/{parts,site}
  problem=$(dd of="$part.partial" seek="$2" count="$3" bs=1M iflag=count_bytes,fullblock oflag=seek_bytes \
    conv=notrunc status=none 2>&1) || code=$?
  wait # for the check of the last part, whose answer comes first
  [ $code = 0 ] || fail_write "$problem"
  # The connection has ended early.
  [ "$(stat --format=%s "$part.partial")" -ge $(($2 + $3)) ] || exit 1
  keep_if_right "$1" &
}

fail_write() { # MESSAGE
  printf '{"result":"failed","reason":"%s"}\n' "${1##*: }"
  exit 1
}

keep_if_right() { # SHA256
  local part=$pack_store/parts/$1 found problem
  problem=$(sync --data "$part.partial" 2>&1) || fail_write "$problem"
  found=$(checksum <"$part.partial") || fail_write 'the part cannot be read'
  if [ "${found%% *}" = "$1" ]; then
    problem=$(mv "$part.partial" "$part" 2>&1) || fail_write "$problem"
    printf '{"result":"stored"}\n'
  else
    rm -f "$part.partial"
    printf '{"result":"damaged"}\n'
  fi
}

# openssl is several times as fast as the sha256sum of Debian 12, but a new machine may lack it.
checksum() { if type openssl &>/dev/null; then openssl sha256 -r; else sha256sum; fi; }

# Firewalls let the nodes reach only the port of the mirror. On a new master it is still free, so openssl serves there.
offer() { # NAME ADDRESS:PORT PEM
  mkdir -p "$pack_store"/{parts,site}
  end_offer
  trap end_offer EXIT
  patience=45 # if the connection dies, the port must soon be free for the mirror
  if is_listening "$2"; then
    ln --symbolic ../parts "$pack_store/site/offer-$1"
  else
    serve_with_openssl "$@"
  fi
  for _ in {1..50}; do
    if is_listening "$2"; then echo '{}' && return; fi
    sleep 0.1
  done
  exit 1
}

# The server gets a directory that has nothing but the secret path. It has none of root's capabilities.
serve_with_openssl() { # NAME ADDRESS:PORT PEM
  install --directory --mode=0700 "$pack_store/offer"
  ln --symbolic ../parts "$pack_store/offer/offer-$1"
  env --chdir="$pack_store/offer" setpriv --no-new-privs --bounding-set=-all --inh-caps=-all \
    openssl s_server -WWW -quiet -accept "$2" -cert <(decode "$3") -key <(decode "$3") </dev/null &>/dev/null &
  server=$!
}

end_offer() {
  if [ -n "${server-}" ] && kill "$server" 2>/dev/null; then wait "$server" || true; fi
  rm -rf "$pack_store/offer" "$pack_store"/site/offer-*
}

is_listening() { [ -n "$(ss --no-header --listening --tcp --numeric src "$1")" ]; } # ADDRESS:PORT

# Secrets pass only through pipes, so they are neither in a file nor in the list of processes.
decode() { printf %s "$1" | base64 --decode; }

# The other master is not trusted: the size and the checksum come from hakube.
take() { # SHA256 SIZE CA CONFIGURATION
  local part=$pack_store/parts/$1 codes=(0 0)
  [ -d "$pack_store/parts" ] || mkdir -p "$pack_store"/{parts,site}
  curl --disable --fail --silent --globoff --noproxy '*' --connect-timeout 10 --speed-limit 10000 --speed-time 20 \
    --cacert <(decode "$3") --config <(decode "$4") </dev/null 2>/dev/null |
    dd of="$part.partial" count="$2" bs=1M iflag=count_bytes,fullblock conv=notrunc status=none ||
    codes=("${PIPESTATUS[@]}")
  if [ "$(stat --format=%s "$part.partial")" -ge "$2" ]; then
    keep_if_right "$1"
  else
    printf '{"result":"failed","curl":%d}\n' "${codes[0]}"
  fi
}

publish() { # PACK DESCRIPTION
  add_pack "$1" "$2"
  # Lets nginx read the files.
  if selinuxenabled 2>/dev/null; then chcon --recursive --type=httpd_sys_content_t "$pack_store"; fi
  if is_complete "$1"; then printf '{"isComplete":true}\n'; else printf '{"isComplete":false}\n'; fi
}

main
