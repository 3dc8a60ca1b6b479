# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Runs a list of steps, and records each result in the journal.

run() {
  local phase
  run_id=$(decision runId) phase=$(decision phase) number=0
  read -r script_sha256 _ < <(sha256sum "$script")
  # Make sure that the script and the bundle belong together, and to this node.
  [ "$(decision format)" = 2 ] || die 'this script and the hakube that sent it are not compatible'
  [ "$(decision node)" = "$node_name" ] || die "this script is for $node_name, but it was sent to $(decision node)"
  if [ -z "$hakube_operation" ]; then assert_ready_to_install; fi
  steps=$(list_steps "$phase" | wc --lines)
  mkdir -p "${journal%/*}"
  record "\"event\":\"run\",\"phase\":\"$phase\",\"of\":$steps,\"hakubeVersion\":\"$(decision hakubeVersion)\""
  "${phase}_steps"
}

# A missing secret or a syntax error in a hook must not stop the installation halfway.
assert_ready_to_install() {
  local name
  for name in "${transient_secrets[@]}"; do assert_sent "$name"; done
  for name in {mirror,package,containerd,pki,snapshot,host_settings}_secrets; do if_listed "$name" assert_sent; done
  for name in "${own_hooks[@]}"; do check_only=yes in_new_shell "$name" || exit 2; done
}

assert_sent() { [ -f "$bundle/secrets/$1" ] || die "$1 is missing from the bundle"; } # BUNDLED

# list_steps PHASE: prints the steps instead of running them. So a list may only use the commands that are replaced here.
# shellcheck disable=SC2317 # the list calls these functions
list_steps() (
  print_step() { printf '%-9s %-16s %5s  %s\n' "${FUNCNAME[1]}" "$1" "$2" "${*:3}"; }
  step() { print_step "$@"; }
  hook() { print_step "$@"; }
  wait_step() { print_step "$@"; }
  check() { print_step "$@"; }
  report() { :; }
  trap() { :; }
  if [ ! -e "$bundle/run.json" ]; then decision() { :; }; fi
  "$1_steps"
)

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

# hook NAME SECONDS FUNCTION: a step without a probe, so its function has to say if it changes something
hook() {
  start_step "$1"
  if with_timeout "$2" "$3"; then
    finish_step "$1" "$(rm "$bundle/changed" 2>/dev/null && echo changed || echo ok)" 0
  else
    finish_step "$1" failed $? "$2"
  fi
}

note_change() { if [ -d "$bundle" ]; then touch "$bundle/changed"; fi; } # a function can also be called by hand

# wait_step NAME SECONDS FUNCTION: a step that only waits or checks, so a user may stop the run in its waits
wait_step() { may_stop=yes hook "$@"; }

# report FUNCTION: tells hakube a fact between two steps
report() { "$@"; }

# with_timeout SECONDS FUNCTION: like in_new_shell, but kills the function after SECONDS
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
