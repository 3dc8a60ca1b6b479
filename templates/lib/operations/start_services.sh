# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Starts services and timers on a node, now and at each boot.

start_services_steps() {
  step services    300 services_are_started start_services
  if [ -n "$network_name" ]; then
    wait_step ready  600 wait_unless_broken
  fi
}

# With mayFail, more is broken, and a later stage repairs it. Then it is enough to have tried.
services_are_started() {
  local unit
  if [ -e "$bundle/tried" ] && [ "$(decision mayFail)" = yes ]; then return 0; fi
  for unit in $(decision units); do
    if ! systemctl is-active --quiet "$unit" || is_turned_off "$unit"; then die "$unit does not keep running"; fi
  done
}

is_turned_off() { [[ $(systemctl is-enabled "$1") =~ ^(disabled|masked) ]]; } # UNIT

start_services() {
  local unit
  for unit in $(decision units); do
    systemctl unmask --quiet "$unit"
    if is_turned_off "$unit"; then systemctl enable --quiet "$unit"; fi
    systemctl start "$unit" || journalctl --unit="$unit" --lines=5 --output=cat >&2
  done
  touch "$bundle/tried"
  sleep 3 # a program that cannot run has exited by then
}

wait_unless_broken() { [ "$(decision mayFail)" = yes ] || wait_for_node; }
