# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# autoscaling: a service that lets machines join by themselves

# autoscaling_script: prints the script that the service runs
autoscaling_script() {
  service_script autoscaling.sh private_ip autoscaling_prefix autoscaling_signer autoscaling_user validity_days
}

machines_may_join() {
  autoscaling_files file_matches
  autoscaling_script | file_matches /etc/hakube/autoscaling.sh 0755
  systemctl is-enabled hakube-autoscaling
  has_loaded hakube-autoscaling /etc/hakube/autoscaling.sh /etc/hakube/autoscaling.yaml /etc/systemd/system/hakube-autoscaling.service
}

let_machines_join() {
  autoscaling_files write
  autoscaling_script | write /etc/hakube/autoscaling.sh 0755
  enable_unit hakube-autoscaling
  systemctl restart hakube-autoscaling
}
