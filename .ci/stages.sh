# shellcheck shell=bash
# What .ci/run and .ci/nightly share: stages with time limits, and their results

exec </dev/null
export CI=true DEBIAN_FRONTEND=noninteractive
deno=(npx --yes deno@2.9.6)
deno_test=("${deno[@]}" test --quiet -P=tests)
passed=0 failed=0 times=() errors=() idle_stages=() idle_jobs=()
logs=$(mktemp --directory) new_user=$(mktemp --directory)

# Go's compiler needs a quarter less time if it collects garbage less often.
lab_build=(env GOGC=400 GOMEMLIMIT=2GiB tests/lab/lab build)

# Runs a command with the processor time that nothing else wants. Linux first shares the time between sessions, such as
# those of the lab's machines, so the command gets a session of its own with the lowest priority.
# shellcheck disable=SC2016 # for the inner shell
when_idle=(setsid --wait sh -c '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec chrt --idle 0 "$@"' sh)

clean_up() {
  local job
  for job in $(jobs -pr); do kill "$job"; done
  if [ -n "${cluster_begun:-}" ]; then tests/lab/lab down; fi
  if [ -e demo ]; then "${deno[@]}" task demo:down; fi
  rm -rf "$logs" "$new_user"
}
trap clean_up EXIT

# stage NAME SECONDS COMMAND...: runs the command with a time limit, and records the result. If `not_run_code`
# is set, this exit code means that the check was not possible.
stage() {
  run_stage "$@"
  record_stage "$1"
}

run_stage() {
  local name=$1 limit=$2 start=$SECONDS code
  shift 2
  printf '\n=== %s: %s\n' "$name" "$*"
  timeout --kill-after=30 "$limit" "$@" 2>&1 | tee "$logs/$name"
  code=${PIPESTATUS[0]}
  if [ "$code" = "${not_run_code:-}" ]; then code=not-run; fi
  echo "$code $((SECONDS - start))" >"$logs/$name.result"
}

# record_stage NAME: a stage that left no result has failed
record_stage() {
  local name=$1 log=$logs/$1 result=ok before=$failed code=none seconds=0
  read -r code seconds <"$log.result"
  count "$log"
  if [ "$code" = not-run ]; then
    result='not run'
  elif [ "$code" != 0 ] && [ "$failed" = "$before" ]; then
    failed=$((failed + 1))
  fi
  if [ "$failed" != "$before" ]; then
    result=FAILED
    errors+=("$(errors_in "$log")")
  fi
  add_row "$name" "$result" "$seconds"
}

# idle_stage NAME SECONDS COMMAND...: like `stage`, but it returns at once. These stages run one after another in the
# background, with processor time that nothing else wants. So their commands must not have time limits of their own.
idle_stage() {
  idle_stages+=("$1")
  (
    flock 9
    run_stage "$1" "$2" "${when_idle[@]}" "${@:3}" >"$logs/$1.output" 9>&-
  ) 9>"$logs/idle.lock" &
  idle_jobs+=($!)
}

# wait_for_idle_stages: prints their output, and records their results
wait_for_idle_stages() {
  local name
  wait "${idle_jobs[@]}"
  for name in "${idle_stages[@]}"; do
    cat "$logs/$name.output"
    record_stage "$name"
  done
}

add_row() { times+=("$(printf '%-24s %-7s %5d s' "$@")"); }

# count LOG: adds up the last lines of `deno test`, such as `ok | 3 passed (2 steps) | 0 failed (9s)`, and of the task `test`.
# Every test must run here, so an ignored test and a skipped file count as failed. With `may_skip`, the caller runs the
# skipped files in another stage.
count() {
  local kind number last_line='^[0-9]+ passed, [0-9]+ failed$' not_run='^(skipped: \S+ \(needs|ignored: [0-9]+ in) '
  # The task prints both lines for the same tests.
  grep --quiet --extended-regexp "$last_line" "$1" || last_line='^(ok|FAILED) \| [0-9]+ passed'
  if [ -n "${may_skip:-}" ]; then not_run='^ignored: [0-9]+ in '; fi
  failed=$((failed + $(grep --count --extended-regexp "$not_run" "$1")))
  while read -r number kind; do
    case $kind in
      passed) passed=$((passed + number)) ;;
      failed | ignored) failed=$((failed + number)) ;;
    esac
  done < <(sed 's/\x1b\[[0-9;]*m//g' "$1" | grep --extended-regexp "$last_line" |
    grep --extended-regexp --only-matching '[0-9]+ (passed|failed|ignored)')
}

# errors_in LOG: the errors that `deno test` lists, or the last lines. They are repeated at the end, because the
# output in between is too long to read, and some services cut it. A long error keeps both of its ends, because
# it starts with the name of the test, and the output of a program ends with the cause.
errors_in() {
  local text
  text=$(sed 's/\x1b\[[0-9;]*m//g' "$1")
  { sed -n '/^ ERRORS/,$p' <<<"$text" | grep . || tail --lines=20 <<<"$text"; } | awk '
    function print_end(line) {
      if (count > 40) print "[" count - 40 " more lines]"
      for (line = count > 40 ? count - 34 : 6; line <= count; line++) print lines[line]
      count = 0
    }
    / => [^ ]+:[0-9]+:[0-9]+$/ { print_end() }
    { lines[++count] = $0; if (count <= 5) print }
    END { print_end() }' | head --lines=120
}

# prepare: installs the programs that the tests and the lab need, and a proxy for the lab's machines
prepare() {
  local name
  # Remove machines that an earlier run left here when it was killed.
  for name in lab demotest; do HAKUBE_LAB_NAME=$name tests/lab/lab down; done
  # shellcheck disable=SC2046 # one word per package
  stage packages 600 scripts/install_packages.sh --install-recommends ca-certificates e2fsprogs git gpg nftables \
    openssh-server python3-pip python3-venv shellcheck strace tinyproxy-bin $(tests/lab/lab packages)
}

# compile_when_idle: compiles the lab's programs in the background. It only gets processor time that
# the stages leave unused, so tests with time limits do not notice it. `build_lab` waits for it, and shows any error.
compile_when_idle() {
  timeout 3600 chrt --idle 0 "${lab_build[@]}" --programs >/dev/null 2>&1 &
}

# build_lab: a stage that builds what the lab still lacks
build_lab() {
  stage lab 2400 bash -c "${lab_build[*]} --programs && ${lab_build[*]}"
}

# finish: prints the results, and fails if a stage has failed
finish() {
  clean_up
  trap - EXIT
  add_row all '' $SECONDS
  printf '\n'
  if [ "$failed" != 0 ]; then printf '%s\n\n' "${errors[@]}"; fi
  printf '%s\n' "${times[@]}" ''
  printf '%d passed, %d failed\n' "$passed" "$failed"
  [ "$failed" = 0 ]
}
