# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Certificates that kubeadm issues on this master. The API server loads a new one at once, so it has to be
# complete. That is why kubeadm writes to a copy of the directory.

readonly pki_copy=/etc/kubernetes/pki.new

copy_pki() {
  rm -rf $pki_copy
  cp --archive /etc/kubernetes/pki $pki_copy
  sed "/^kind: ClusterConfiguration/a certificatesDir: $pki_copy" /etc/hakube/kubeadm-init.yaml >$pki_copy/kubeadm.yaml
}

# While the new key and the old certificate do not match, the API server keeps using the old ones.
install_new_certificates() {
  other_cas >>$pki_copy/apiserver.crt
  mv $pki_copy/apiserver*.key /etc/kubernetes/pki
  mv $pki_copy/apiserver*.crt /etc/kubernetes/pki
  rm -r $pki_copy
}

# While `hakube rotate ca` replaces the CA, ca.crt has several certificates. The first one belongs to the CA that
# signs. One of the others is from the old CA and confirms the new one. The API server sends it to its clients,
# so pods that only know the old CA keep working.
other_cas() { sed '1,/-END CERTIFICATE-/d' "$cluster_ca"; }
