# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# routes: starts hakube-routes, which keeps the direct routes to the pods of other nodes

routes_script() { service_script routes.sh pod_network; }

routes_are_kept() {
  routes_files file_matches
  routes_script | file_matches /etc/hakube/routes.sh 0755
  systemctl is-enabled hakube-routes
  systemctl is-active hakube-routes
  has_loaded hakube-routes /etc/hakube/routes.sh /etc/systemd/system/hakube-routes.service
}

keep_routes() {
  routes_files write
  routes_script | write /etc/hakube/routes.sh 0755
  enable_unit hakube-routes
  systemctl restart hakube-routes
}
