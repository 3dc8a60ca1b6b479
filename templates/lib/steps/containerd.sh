# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# containerd: sets the systemd cgroup driver, the pause image, and where to pull the images of each
# registry from

containerd_is_configured() {
  containerd_files file_matches
  if_listed containerd_secrets secret_is_installed
  containerd_has_loaded_settings
}

# It reads the files for registries at each pull, and these only when it starts.
containerd_has_loaded_settings() {
  local read_at_start logins
  systemctl is-active containerd
  mapfile -t read_at_start < <(if_listed ca_files print_file_path && containerd_files print_file_path | grep /systemd/)
  mapfile -t logins < <(if_listed containerd_secrets print_secret_path | grep /conf.d/ || true)
  has_loaded containerd /etc/containerd/config.toml "${read_at_start[@]}" "${logins[@]}"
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
  if_listed containerd_secrets install_secret
  enable_unit containerd
}

containerd_directories() { containerd config dump | grep --extended-regexp '^(root|state) ='; }
