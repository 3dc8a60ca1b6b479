# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Hooks: scripts from the cluster definition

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
  if [[ ${FUNCNAME[1]} == *install_hook ]] && declare -F try_hook >/dev/null; then
    try_hook "${FUNCNAME[1]%_hook}" "$text"
  else
    run_hook_text "$text"
  fi
}

run_hook_text() ( # TEXT
  if [ ${#through_proxy[@]} -gt 0 ]; then export "${through_proxy[@]:1}"; fi
  # A hook may use any name for its own variables, but bash cannot make a read-only one writable. So a new bash loads
  # this script with an alias that turns `readonly` off.
  /bin/bash -O expand_aliases -c 'alias readonly="declare -g"; . "$0" eval_hook' "$script" <<<"$1"
)

eval_hook() {
  unalias readonly
  shopt -u expand_aliases
  eval "$(cat)"
}
