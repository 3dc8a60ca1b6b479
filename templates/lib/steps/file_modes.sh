# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# file-modes: only root can read the kubelet's unit and configuration (CIS 4.1.1 and 4.1.9). The package and
# kubeadm create them for everybody.

private_kubelet_paths() {
  systemctl show --property=FragmentPath --value kubelet
  echo /var/lib/kubelet/config.yaml
}

kubelet_files_are_private() {
  [ "$(private_kubelet_paths | xargs stat --format=%a | sort --unique)" = 600 ] ||
    die 'other users can read the configuration of the kubelet'
}

make_kubelet_files_private() { private_kubelet_paths | xargs chmod 0600; }
