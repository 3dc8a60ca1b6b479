# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Updates the list of masters in the load balancer on a node.

load_balancer_steps() {
  step load-balancer  60 load_balancer_runs         configure_load_balancer
  step known-masters 120 known_masters_are_reported report_known_masters
}
