# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# report_fact NAME [VALUE]: adds a fact to the journal. Without VALUE it is the current time.
# shellcheck disable=SC2034 # record reads them
report_fact() {
  local run_id script_sha256
  run_id=$(decision runId)
  read -r script_sha256 _ < <(sha256sum "$script")
  record "\"event\":\"fact\",\"name\":\"$1\",\"value\":\"${2:-$EPOCHREALTIME}\""
}
