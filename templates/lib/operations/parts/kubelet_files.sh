# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# The files that only some kubelets have: the settings of one node, and how long systemd waits for pods at a shutdown

readonly kubelet_paths=(/etc/hakube/kubelet/node.conf /etc/systemd/system/kubelet.service.d/30-hakube-node.conf /etc/systemd/logind.conf.d/zz-hakube.conf)

# Keeps a copy of the old files. Fails if the kubelet already runs with those of the definition.
change_kubelet_files() {
  local path
  if may_fail in_new_shell kubelet_has_its_files; then return 1; fi
  for path in "${kubelet_paths[@]}"; do
    if [ -e "$path" ]; then cp --archive "$path" "$bundle"; fi
  done
  # Without its directory, a kubelet with this drop-in would not start. So the directory stays.
  rm -f "${kubelet_paths[@]}"
  if_listed kubelet_files write || die 'the files of the kubelet cannot be written'
  systemctl daemon-reload || die 'systemd did not read the files of the kubelet'
}

kubelet_has_its_files() {
  local path listed
  listed=$(if_listed kubelet_files print_file_path)
  if_listed kubelet_files file_matches
  for path in "${kubelet_paths[@]}"; do
    if [ ! -e "$path" ]; then continue; fi
    [[ $listed == *"$path"* ]] || die "$path is not in the definition"
    has_loaded kubelet "$path"
  done
}

restore_kubelet_files() {
  local path
  for path in "${kubelet_paths[@]}"; do
    rm -f "$path"
    if [ -e "$bundle/${path##*/}" ]; then cp --archive "$bundle/${path##*/}" "$path"; fi
  done
  systemctl daemon-reload
}
