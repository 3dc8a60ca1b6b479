# ---------------------------------------------------------------------------------------------------------
# How a step runs

main() {
  case ${1:-} in
    run) run ;;
    '') declare -f <%= it.steps %>_steps ;;
    *) "$@" ;;
  esac
}

run() {
  local phase<% if (it.bundledFiles.length > 0) { %> file<% } %>
  run_id=$(decision runId) phase=$(decision phase) number=0
  read -r script_sha256 _ < <(sha256sum "$script")
  # Make sure that the script and the bundle belong together, and to this node.
  [ "$(decision format)" = 2 ] || die 'this script and the hakube that sent it are not compatible'
  [ "$(decision node)" = $node_name ] || die "this script is for $node_name, but it was sent to $(decision node)"
<% if (it.bundledFiles.length > 0) { -%>
  while read -r file; do
    [ -f "$bundle/secrets/$file" ] || die "$file is missing from the bundle"
  done <<'END'
<%= it.bundledFiles.join("\n") %>
END
<% } -%>
<% if (it.ownHooks?.length > 0) { -%>
  # A syntax error in a hook must not stop the installation halfway.
<% for (const hook of it.ownHooks) { -%>
  check_only=yes /bin/bash "$script" <%= hook %> || exit 2
<% } } -%>
  steps=$(declare -f "${phase}_steps" | grep --count --extended-regexp '^ *(step|wait_step|hook|check) ')
  mkdir -p "${journal%/*}"
  record "\"event\":\"run\",\"phase\":\"$phase\",\"of\":$steps,\"hakubeVersion\":\"$(decision hakubeVersion)\""
  "${phase}_steps"
}

# Probes get this long because the machine may still be booting.
readonly probe_seconds=240

# step NAME SECONDS PROBE ACTION: runs the action only if the probe fails, then probes again
step() {
  start_step "$1"
  # What the first probe misses is not an error, because the action changes it.
  if may_fail with_timeout $probe_seconds "$3"; then
    finish_step "$1" ok 0
  elif with_timeout "$2" "$4" && with_timeout $probe_seconds "$3"; then
    finish_step "$1" changed 0
  else
    finish_step "$1" failed $? "$2"
  fi
}

# hook NAME SECONDS FUNCTION: a step without a probe
hook() {
  start_step "$1"
  if with_timeout "$2" "$3"; then
    finish_step "$1" ok 0
  else
    finish_step "$1" failed $? "$2"
  fi
}

# wait_step NAME SECONDS FUNCTION: a step that only waits or checks, so a user may stop the run in its waits
wait_step() { may_stop=yes hook "$@"; }

# with_timeout SECONDS FUNCTION: runs a function of this script in a new bash, and kills it after SECONDS.
# The new bash keeps `set -e` working: bash ignores it in any command whose exit code is tested, for
# example by `if`.
with_timeout() { timeout --kill-after=10 "$1" /bin/bash "$script" "$2" </dev/null; }

# A user can ask the run to stop, with Ctrl-C or `hakube cancel`. The launcher then creates this file.
is_asked_to_stop() { [ -e /run/hakube/stop ]; }

stop_before() { # STEP
  record "\"event\":\"stopped\",\"before\":\"$1\""
  exit 75
}

start_step() { # NAME
  number=$((number + 1)) began=${EPOCHREALTIME/./}
  if is_asked_to_stop; then stop_before "$1"; fi
  record "\"event\":\"start\",\"step\":\"$1\",\"number\":$number,\"of\":$steps"
}

finish_step() { # NAME RESULT EXIT-CODE [TIME-LIMIT]
  local milliseconds=$(((${EPOCHREALTIME/./} - began) / 1000)) fields
  if [ "$3" = 75 ] && is_asked_to_stop; then stop_before "$1"; fi # see wait_for
  if [ "$3" = 124 ] || [ "$3" = 137 ]; then echo "step $1 was stopped: it took longer than $4 s" >&2; fi
  printf -v fields '"event":"done","step":"%s","number":%d,"of":%d,"result":"%s","exit":%d,"seconds":%d.%03d' \
    "$1" "$number" "$steps" "$2" "$3" $((milliseconds / 1000)) $((milliseconds % 1000))
  record "$fields"
  if [ "$3" != 0 ]; then exit "$3"; fi
}

# record JSON-FIELDS: adds a line to the journal and to the output of this run. The line is on disk before
# the run continues.
record() {
  local line now=$EPOCHREALTIME
  TZ=UTC printf -v line '{"time":"%(%FT%T)T.%.3sZ","runId":"%s","script":"%s",%s}' \
    "${now%.*}" "${now#*.}" "$run_id" "$script_sha256" "$1"
  printf '%s\n' "$line" >>"$journal"
  sync --data "$journal"
  printf '\036%s\n' "$line"
}

# decision KEY: prints what the installer decided for this run. run.json has one key per line. A backslash is
# written twice, as in the user name CORP\\ann.
decision() {
  local line pattern='^"'$1'": "([^"]*)",?$'
  while read -r line; do
    if [[ $line =~ $pattern ]]; then printf '%s\n' "${BASH_REMATCH[1]//\\\\/\\}"; fi
  done <"$bundle/run.json"
}

# ---------------------------------------------------------------------------------------------------------
# Functions that steps share

# die MESSAGE: fails the step, or a probe
die() {
  printf '%s\n' "$*" >&2
  exit 1
}

# may_fail COMMAND...: runs a command whose failure is not an error. Its output is marked, so that hakube does not show
# it as progress. The lines of wait_for stay as they are.
may_fail() {
  "$@" 2>&1 | sed --unbuffered --regexp-extended '/^(finished )?waiting for /!s/^/found: /' >&2
  return "${PIPESTATUS[0]}"
}

# in_seconds NUMBER: prints when that will be, in seconds since the boot. SECONDS would follow the clock, which
# can jump when a time server answers for the first time, or when a virtual machine continues.
in_seconds() {
  local uptime
  IFS=. read -r uptime _ </proc/uptime
  echo $((uptime + $1))
}

has_passed() { [ "$(in_seconds 0)" -ge "$1" ]; } # TIME

# wait_for SECONDS WHAT COMMAND...: repeats the command until it succeeds. On timeout, it prints the last output.
# With may_stop=yes, it leaves the step if a user asks the run to stop. Set that only where nothing is half done.
wait_for() {
  local end what=$2 output
  end=$(in_seconds "$1")
  shift 2
  echo "waiting for $what" >&2
  until output=$("$@" 2>&1); do
    if [ "${may_stop-}" = yes ] && is_asked_to_stop; then exit 75; fi
    if has_passed "$end"; then
      echo "timed out waiting for $what${output:+; last output: $output}" >&2
      return 1
    fi
    sleep 1
  done
  echo "finished waiting for $what" >&2
}

# retry_for SECONDS COMMAND...: repeats a command that a short network failure can break
retry_for() {
  local end
  end=$(in_seconds "$1")
  shift
  until "$@"; do
    if has_passed "$end"; then return 1; fi
    sleep 5
    echo 'trying again' >&2
  done
}

# write FILE MODE: writes standard input to the file. The file is replaced as a whole or not at all.
write() {
  mkdir -p "${1%/*}"
  cat >"$1.hakube-new"
  chmod "$2" "$1.hakube-new"
  mv "$1.hakube-new" "$1"
}

# file_matches FILE MODE: fails the step unless the file has this mode and the content of standard input
file_matches() {
  if ! cmp --silent - "$1" || [ "0$(stat --format=%a "$1")" != "$2" ]; then
    cat >/dev/null # otherwise the program that prints the text could fail first
    die "$1 is missing, or its content or mode is wrong"
  fi
}

<% if (it.ownHooks?.length > 0) { -%>
# run_hook: runs the hook on standard input, which can use the variables and functions of this script. Its text
# is data until then, so it cannot change this script.
run_hook() {
  local text mistakes
  text=$(cat)
  # bash only warns about a here-document without an end, but that is a mistake too.
  if ! mistakes=$(/bin/bash -n 2>&1 <<<"$text") || [ -n "$mistakes" ]; then
    echo "this hook has a syntax error: $mistakes" >&2
    exit 2
  fi
  if [ -n "${check_only-}" ]; then return 0; fi
<% if (it.proxy.length > 0) { -%>
  export "${through_proxy[@]:1}"
<% } -%>
  eval "$text"
}

<% } -%>
<% if (it.proxy.length > 0) { -%>
# Downloads use the site's proxy. kubeadm, kubectl and etcdctl do not: they only talk to the cluster.
readonly through_proxy=(env<% for (const [name, value] of it.proxy) { %> <%= name %>='<%= value %>'<% } %>)

<% } -%>
# has_loaded SERVICE FILE...: fails the step if one of the files changed after the service was last started
# or reloaded. An earlier run may have been interrupted after it wrote the file.
has_loaded() {
  local loaded file
  # Names of other time zones are ambiguous: BST is not only British.
  loaded=$(TZ=UTC systemctl show --property=StateChangeTimestamp --value "$1")
  [ -n "$loaded" ] || die "$1 has not been started" # date would take this for midnight
  loaded=$(date --date="$loaded" +%s)
  for file in "${@:2}"; do
    [ "$(stat --format=%Y "$file")" -le "$loaded" ] || die "$1 has not loaded $file since it changed"
  done
}

# download URL FILE [CURL-OPTION...]
download() { retry_for 120 download_once "$@"; }

download_once() {
  <% if (it.proxy.length > 0) { %>"${through_proxy[@]}" <% } %>curl --fail --silent --show-error --location --proto '=http,https' \
    --connect-timeout 10 --max-time 600 "${@:3}" --output "$2" "$1"
}

# secret_is_installed BUNDLED FILE MODE OWNER
secret_is_installed() {
  if ! cmp --silent "$bundle/secrets/$1" "$2" || [ "$(stat --format='0%a %U' "$2")" != "$3 $4" ]; then
    die "$2 is missing, or its content, mode or owner is wrong"
  fi
}

# install_secret BUNDLED FILE MODE OWNER: a file that is the same keeps its modification time
install_secret() {
  install -D --compare --mode="$3" --owner="$4" --group="$4" "$bundle/secrets/$1" "$2"
}

