# ---------------------------------------------------------------------------------------------------------
# containerd: sets the systemd cgroup driver, the pause image, and where to pull the images of each
# registry from

containerd_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("containerd") }) -%>
}

<% if (it.secretsOf("containerd").length > 0) { -%>
# Logins for registries that require them.
containerd_secrets() {
<%~ include("@steps/secrets", { ...it, secrets: it.secretsOf("containerd") }) -%>
}

<% } -%>
containerd_is_configured() {
  containerd_files file_matches
<% if (it.secretsOf("containerd").length > 0) { -%>
  containerd_secrets secret_is_installed
<% } -%>
  containerd_has_loaded_settings
}

# It reads the files for registries at each pull, and these only when it starts.
containerd_has_loaded_settings() {
  systemctl is-active containerd
  has_loaded containerd /etc/containerd/config.toml<% for (const { path } of [...it.filesOf("trust"), ...it.filesOf("containerd").filter(({ path }) => path.includes("/systemd/"))]) { %> <%= it.sh(path) %><% } %>
}

configure_containerd() {
  write_containerd_settings
  systemctl restart containerd
}

write_containerd_settings() {
  local file=/etc/containerd/config.toml directories=''
  # A person may have changed it, for example in a cluster that hakube takes over.
  if [ -f $file ] && ! grep --quiet --line-regexp '# Written by hakube.' $file; then
    cp $file $file.before-hakube
    directories=$(containerd_directories || true)
  fi
  containerd_files write
  # In another directory, containerd would not find its running containers, and the kubelet would start all pods again.
  if [ -n "$directories" ] && [ "$(containerd_directories)" != "$directories" ]; then
    mv $file.before-hakube $file
    die "containerd keeps its data elsewhere. Write this into a file in /etc/containerd/conf.d, and try again: $directories"
  fi
<% if (it.secretsOf("containerd").length > 0) { -%>
  containerd_secrets install_secret
<% } -%>
  systemctl daemon-reload # its unit may have a drop-in
  systemctl enable --quiet containerd
}

containerd_directories() { containerd config dump | grep --extended-regexp '^(root|state) ='; }

<% if (it.steps === "node" && !it.joinsItself) { -%>
# On a node with pods, containerd restarts only if it has to. If the node does not work then, it gets the old files back.
update_containerd() {
  local file old=$bundle/containerd files=(<%= it.nodePaths.containerdConfig %> <%= it.nodePaths.containerdProxy %>)
  if [ ! -e /etc/kubernetes/kubelet.conf ] || ! systemctl is-active --quiet containerd; then
    configure_containerd
    return
  fi
  mkdir -p $old
  for file in "${files[@]}"; do [ ! -e "$file" ] || cp --archive "$file" $old; done
  write_containerd_settings
  for file in "${files[@]}"; do ! cmp --silent "$file" "$old/${file##*/}" || touch --reference="$old/${file##*/}" "$file"; done
  if may_fail /bin/bash "$script" containerd_has_loaded_settings; then return 0; fi
  note_node_state
  if systemctl restart containerd && watch_node containerd 15; then return 0; fi
  journalctl --unit=containerd --lines=5 --output=cat >&2 || true
  for file in "${files[@]}"; do cp --archive "$old/${file##*/}" "$file" 2>/dev/null || rm -f "$file"; done
  systemctl daemon-reload
  systemctl restart containerd
  die 'the node did not work with the new settings of containerd, so it has the old ones again'
}

<%~ include("@steps/watch", it) -%>
<%~ include("@steps/host_process", it) -%>
<% } -%>
# ---------------------------------------------------------------------------------------------------------
# images: pulls the pause image first, because it is small and shows that the registry or mirror answers.
# The others are pulled in the background during the next steps.

readonly pause_image=<%= it.images.pause %>

pause_image_is_present() {
  # containerd protects only this image from garbage collection, so only this one is checked.
  ctr --namespace k8s.io images ls --quiet | grep --fixed-strings --line-regexp $pause_image
}

pull_images() {
  retry_for 120 pull_image $pause_image
  pull_in_background >/dev/null 2>&1 &
  disown
}

# Errors here do not matter: the kubelet or kubeadm pulls the image again and reports the reason.
pull_in_background() {
  local image
  for image in \
    <%= it.images.others.join(" \\\n    ") %>; do
    pull_image "$image" || true
  done
}

pull_image() { <% if (it.proxy.length > 0) { %>"${through_proxy[@]}" <% } %>ctr --namespace k8s.io images pull --hosts-dir /etc/containerd/certs.d "$1"; }

