# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Repeats the definition's applicationCheck until it passes. Runs on one master. run.json contains the time limit
# (`checkSeconds`), the node whose turn it is (`checkedNode`), and whether this is `before` or `after` its turn (`moment`).

check_applications_steps() {
  wait_step applications 22000 wait_for_applications
}

readonly application_check=$here/cluster/application_check.sh

wait_for_applications() {
  /bin/bash -n "$application_check" || die 'the script of applicationCheck has a syntax error'
  repeat_check 2>&1 | print_changed_lines && return 0
  if is_asked_to_stop; then exit 75; fi
  echo "The check $(decision moment) $(decision checkedNode) has not passed within $(decision checkSeconds) s, so no further node was touched." >&2
  die 'If nodes are left, run the same command again when the applications are healthy, or add --skip-check.'
}

repeat_check() {
  local end
  end=$(in_seconds "$(decision checkSeconds)")
  until run_check $((end - $(in_seconds 0))); do
    sleep 3
    if is_asked_to_stop || has_passed $((end - 1)); then return 1; fi
  done
}

# The script gets none of the functions and values of this one.
run_check() { # SECONDS
  local code=0
  KUBECONFIG=$admin_conf HAKUBE_NODE=$(decision checkedNode) HAKUBE_MOMENT=$(decision moment) HAKUBE_SECONDS_LEFT=$1 \
    "${through_proxy[@]}" timeout --kill-after=5 "$1" /bin/bash -eo pipefail "$application_check" "$(decision checkedNode)" &
  wait $! || code=$?
  # timeout leads a process group. This ends what the script has left in the background, such as a port-forward.
  kill -s KILL -- -$! 2>/dev/null || true
  return $code
}

# hakube shows lines with this prefix while it waits.
print_changed_lines() {
  local line last=''
  while IFS= read -r line || [ -n "$line" ]; do
    if [ -z "$line" ] || [ "$line" = "$last" ]; then continue; fi
    printf 'check: %s\n' "${line//$'\036'/}"
    last=$line
  done
}
