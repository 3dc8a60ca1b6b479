# ---------------------------------------------------------------------------------------------------------
# autoscaling: a service that lets machines join by themselves

<% if (it.definition.autoscaling) { -%>
autoscaling_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("autoscaling") }) -%>
}

# autoscaling_script: prints the script that the service runs
autoscaling_script() {
  cat <<'END_OF_SCRIPT'
<%~ include("@autoscaling", it) -%>
END_OF_SCRIPT
}

machines_may_join() {
  autoscaling_files file_matches
  autoscaling_script | file_matches <%= it.nodePaths.autoscalingScript %> 0755
  systemctl is-enabled hakube-autoscaling
  has_loaded hakube-autoscaling <%= it.nodePaths.autoscalingScript %> <%= it.nodePaths.autoscalingService %>
}

let_machines_join() {
  autoscaling_files write
  autoscaling_script | write <%= it.nodePaths.autoscalingScript %> 0755
  systemctl daemon-reload
  systemctl enable --quiet hakube-autoscaling
  systemctl restart hakube-autoscaling
}
<% } else { -%>
machines_may_join() { [ ! -e <%= it.nodePaths.autoscalingService %> ] || die 'the definition has no autoscaling, but the service exists'; }

let_machines_join() {
  systemctl disable --quiet --now hakube-autoscaling
  rm -f <%= it.nodePaths.autoscalingService %> <%= it.nodePaths.autoscalingScript %>
  systemctl daemon-reload
}
<% } -%>

