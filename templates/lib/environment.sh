# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# What all functions can rely on

umask 022
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root
# What hakube sends for a run: the script, its library, the secrets, and run.json with the installer's decisions.
# shellcheck disable=SC2034 # for other files
readonly bundle=/run/hakube/bundle journal=/var/lib/hakube/journal.jsonl
# The operation that runs instead of the boot steps, or nothing. New shells of this script inherit it.
hakube_operation=${hakube_operation-}

# in_new_shell FUNCTION [ARGUMENT...]: use it to test whether a function succeeds. bash ignores `set -e` in any
# command whose exit code is tested, for example by `if`. And `die` would end the caller too.
in_new_shell() { /bin/bash "$script" "$@"; }

is_master() { [ "$role" = master ]; }
