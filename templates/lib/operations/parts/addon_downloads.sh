# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Downloads the chart or the manifest of the add-on that is named by $addon. Helm does not do this, because it must not
# get a network or a login before the plan is approved. Whatever a server says, only the checksum decides.

# These files can have a token, so they are in memory, and only root can read them.
readonly exchange=$bundle/exchange

download_and_verify() {
  local found what=$addon_url
  source_path=$downloads/$addon.$addon_file
  if [[ $addon_server =~ repository|registry ]]; then what="$addon_chart $addon_version at $(origin_of "$addon_url")"; fi
  if [ ! -f "$source_path" ]; then
    install --directory --mode=0700 "$exchange"
    "download_from_$addon_server" || fail_addon "cannot be downloaded from $addon_url"
  fi
  read -r found _ < <(sha256sum "$source_path")
  [ "$found" = "$addon_sha256" ] || fail_addon "has the wrong checksum: $what has $found, but the definition has $addon_sha256;" \
    "if you have changed its version, run: hakube addons pin $addon"
}

download_from_url() { download "$addon_url" "$source_path" "${addon_curl[@]}"; }

download_from_private_server() { request_with_login "$addon_url" "$source_path"; }

# The index has the URL of each archive: https://helm.sh/docs/topics/chart_repository/
download_from_repository() {
  local answer pattern='Get "(https?://[^"]*)": ' cache=$addon_files/repository
  mkdir -p "$cache"
  request_with_login "$addon_url" "$cache/source-index.yaml" || return
  printf 'repositories:\n- name: source\n  url: "%s"\n' "${addon_url%/*}" >"$cache/repositories.yaml"
  # Helm has no command that only prints this URL. Without a network, it names the URL that it cannot reach.
  answer=$(helm_runner=without_network helm pull "source/$addon_chart" --version="$addon_version" --destination="$cache" \
    --repository-config="$cache/repositories.yaml" --repository-cache="$cache" 2>&1) || true
  rm -r "$cache"
  [[ $answer =~ $pattern ]] ||
    fail_addon "is not in its repository: Helm finds no archive of $addon_chart $addon_version in $addon_url: ${answer##*Error: }"
  request_with_login "${BASH_REMATCH[1]}" "$source_path"
}

# A large index takes much memory. If that runs out, the kernel must end Helm, and not the control plane.
without_network() { GOGC=25 choom --adjust 1000 -- unshare --net "$@"; } # PROGRAM ARGUMENT...

# The archive is a layer in the manifest of its version: https://helm.sh/docs/topics/registries/
download_from_registry() {
  local digest query=''
  if [[ $addon_url == *\?* ]]; then query="?${addon_url#*\?}"; fi
  ask_registry "$addon_url" "$exchange/answer" --header 'Accept: application/vnd.oci.image.manifest.v1+json' || return
  digest=$(read_answer '{{range .layers}}
    {{- if eq .mediaType "application/vnd.cncf.helm.chart.content.v1.tar+gzip" "application/tar+gzip"}}{{println .digest}}{{end}}
    {{- end}}')
  [[ $digest =~ ^sha[0-9]+:[0-9a-f]+$ ]] || fail_addon "is not a chart: $addon_url has no layer for Helm"
  ask_registry "${addon_url%/manifests/*}/blobs/$digest$query" "$source_path"
}

# Most registries refuse the first request, and say where to get a token, even for public charts:
# https://distribution.github.io/distribution/spec/auth/token/
ask_registry() { # URL FILE [CURL-OPTION...]
  local result url
  result=$(request "$@" --no-fail --dump-header "$exchange/headers" --write-out '%{http_code} %{url_effective}') || return
  url=${result#* }
  if [[ $result == 200* ]]; then return 0; fi
  if [ -z "$(challenge realm)" ]; then
    request_with_login "$@"
  else
    get_token "$url" && request "$url" "${@:2}" --config "$exchange/token.curl"
  fi
}

# challenge FIELD: prints it from the header with which the registry has asked for a token
challenge() {
  sed --quiet --regexp-extended "s/^www-authenticate: *bearer (.*[ ,])?$1=\"([^\"]*)\".*/\2/Ip" "$exchange/headers" | tail --lines=1
}

get_token() { # URL-THAT-WANTS-IT
  local realm scope query token path=${1#*/v2/} login=()
  realm=$(challenge realm) scope=$(challenge scope)
  [[ $realm =~ ^https?:// ]] || return
  if has_login_for "$1"; then
    [[ $realm == https://* ]] || fail_addon "has a registry that wants the login unencrypted, at $(origin_of "$realm")"
    login=(--config "$(login_file)")
  fi
  query=(--get --data-urlencode "service=$(challenge service)" --data-urlencode "scope=${scope:-repository:${path%/*/*}:pull}")
  if ! request "$realm" "$exchange/answer" "${query[@]}" "${login[@]}"; then
    [ ${#login[@]} -gt 0 ] || return
    echo "warning: the login of $addon gets no token, so hakube asks for a public chart" >&2
    request "$realm" "$exchange/answer" "${query[@]}" || return
  fi
  token=$(read_answer '{{or .access_token .token}}')
  [[ $token =~ ^[A-Za-z0-9._~+/=:-]+$ ]] || fail_addon "gets no token from $(origin_of "$realm")"
  printf 'header = "Authorization: Bearer %s"\n' "$token" >"$exchange/token.curl"
}

# curl repeats only what may work the next time. So a wrong password is sent once, and does not lock the account.
request() { # URL FILE [CURL-OPTION...]
  local trust=()
  if [ -f "$addon_files/ca.crt" ]; then
    # The archive can be on a public server. The system's own list has one of these names.
    cat "$addon_files/ca.crt" /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt >"$exchange/ca.crt" 2>/dev/null || true
    trust=(--cacert "$exchange/ca.crt")
  fi
  download_once "$@" "${trust[@]}" --globoff --max-filesize 100M --retry 3 --retry-connrefused --retry-max-time 60
}

request_with_login() { # URL FILE [CURL-OPTION...]
  if has_login_for "$1"; then request "$@" --config "$(login_file)"; else request "$@"; fi
}

# As with Helm, the login is not for other servers to which an index or a redirect leads.
has_login_for() { [ -f "$(login_file)" ] && [ "$(origin_of "$1")" = "$(origin_of "$addon_url")" ]; } # URL

login_file() { echo "$bundle/secrets/addons/$addon.curl"; }

origin_of() { cut --delimiter=/ --fields=1-3 <<<"${1,,}" | sed 's/:443$//'; } # URL

# read_answer TEMPLATE: prints the first line that a Go template makes of the last answer, or nothing. kubectl is the
# only program here that reads JSON, so the answer is wrapped into an object. Its errors would quote a token.
read_answer() {
  { printf '{"apiVersion":"hakube/v1","kind":"Answer","answer":' && cat "$exchange/answer" && echo '}'; } |
    kube patch --local --filename=- --type=merge --patch='{}' --output="go-template={{with .answer}}$1{{end}}" \
      >"$exchange/result" 2>/dev/null && head --lines=1 "$exchange/result"
}
