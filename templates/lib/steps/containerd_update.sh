# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Part of the step containerd: changes its settings on a node that has joined

# On a node with pods, containerd restarts only if it has to. If the node does not work then, it gets the old files back.
update_containerd() {
  local file old=$bundle/containerd
  local files=(/etc/containerd/config.toml /etc/systemd/system/containerd.service.d/20-hakube-proxy.conf)
  assert_no_other_kubelet_logins
  if [ ! -e /etc/kubernetes/kubelet.conf ] || ! systemctl is-active --quiet containerd; then
    configure_containerd
    return
  fi
  mkdir -p "$old"
  for file in "${files[@]}"; do [ ! -e "$file" ] || cp --archive "$file" "$old"; done
  write_containerd_settings
  for file in "${files[@]}"; do ! cmp --silent "$file" "$old/${file##*/}" || touch --reference="$old/${file##*/}" "$file"; done
  if may_fail in_new_shell containerd_has_loaded_settings; then return 0; fi
  note_node_state
  if systemctl restart containerd && watch_node containerd 15; then return 0; fi
  journalctl --unit=containerd --lines=5 --output=cat >&2 || true
  for file in "${files[@]}"; do cp --archive "$old/${file##*/}" "$file" 2>/dev/null || rm -f "$file"; done
  systemctl daemon-reload
  systemctl restart containerd
  die 'the node did not work with the new settings of containerd, so it has the old ones again'
}

# Of the places where the kubelet looks for logins, this is the last. So a file of the site in another one wins.
readonly kubelet_logins=/.docker/config.json

has_own_kubelet_logins() { grep --quiet --no-messages 'Written by hakube' $kubelet_logins; }

assert_no_other_kubelet_logins() {
  if [ ! -e $kubelet_logins ] || has_own_kubelet_logins; then return 0; fi
  [[ $(if_listed containerd_secrets print_secret_path) != *"$kubelet_logins"* ]] ||
    die "$kubelet_logins has other logins; move it to /var/lib/kubelet/config.json, where the kubelet also finds it"
}
