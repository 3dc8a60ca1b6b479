# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# node-certificate: API servers check it before they send a request to this node, for example for `kubectl
# exec`. Without it, the kubelet would create one that they cannot check.

readonly kubelet_pair=/var/lib/kubelet/pki/kubelet

node_certificate_is_valid() {
  local -x SSL_CERT_FILE=/dev/null # loading the system's CAs takes most of the time of openssl
  # The first certificate in ca.crt belongs to the CA that signs.
  openssl verify -partial_chain -CAfile <(sed '/-END CERTIFICATE-/q' /etc/kubernetes/pki/ca.crt) -purpose sslserver \
    -verify_ip "${node_addresses[0]}" $kubelet_pair.crt
  # No certificate is valid for longer than the CA.
  openssl x509 -in $kubelet_pair.crt -noout -checkend $((renewal_days * 86400)) ||
    [ "$(end_of $kubelet_pair.crt)" = "$(end_of /etc/kubernetes/pki/ca.crt)" ]
  if systemctl is-active --quiet kubelet; then has_loaded kubelet $kubelet_pair.crt; fi
}

end_of() { openssl x509 -in "$1" -noout -enddate; } # FILE

install_node_certificate() {
  write_node_certificate
  if systemctl is-active --quiet kubelet; then kubelet_service restart; fi
}

write_node_certificate() {
  rm -f $kubelet_pair.crt # if this is interrupted, the certificate is missing, and never belongs to another key
  openssl pkey -in "$bundle/secrets/node-certificate.pem" | install -D --mode=0600 /dev/stdin $kubelet_pair.key
  openssl x509 -in "$bundle/secrets/node-certificate.pem" | install --mode=0644 /dev/stdin $kubelet_pair.crt
}
