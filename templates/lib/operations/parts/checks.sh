# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# checks: steps that all run, even if others fail. Each problem or detail that they find is reported as a
# fact.

readonly findings=$bundle/findings

# report_problem TEXT: records a problem. The check continues and fails at the end.
report_problem() { printf 'problem %s\n' "$*" | tee --append "$findings" >&2; }

# fail_check TEXT: records a problem and stops this check
fail_check() {
  report_problem "$*"
  exit 1
}

# report_detail TEXT: records something worth knowing
report_detail() { printf 'detail %s\n' "$*" | tee --append "$findings" >&2; }

# check NAME SECONDS FUNCTION
check() {
  local status=0 result=ok kind text
  start_step "$1"
  : >"$findings"
  with_timeout "$2" "$3" || status=$?
  if [ $status = 124 ] || [ $status = 137 ]; then
    report_problem "it took longer than $2 s"
  elif [ $status != 0 ] && ! grep --quiet '^problem ' "$findings"; then
    report_problem 'the check itself failed; see the log of this run'
  fi
  while read -r kind text; do record_finding "$1" "$kind" "$text"; done <"$findings"
  if grep --quiet '^problem ' "$findings"; then result=failed; fi
  record "\"event\":\"fact\",\"name\":\"$1\",\"value\":\"$result\""
  if [ $result = failed ] && [ $status = 0 ]; then status=1; fi
  (finish_step "$1" $result $status "$2") || true
}

# A fact has at most 200 characters and contains nothing that JSON would have to escape. A longer text loses its
# middle, because errors of Kubernetes end with their cause.
record_finding() { # CHECK KIND TEXT
  local text=${3//[^[:print:]]/}
  text=${text//\\/} text=${text//\"/\'}
  if [ ${#text} -gt 190 ]; then text="${text:0:80} ... ${text: -105}"; fi
  record "\"event\":\"fact\",\"name\":\"$1 $2\",\"value\":\"$text\""
}
