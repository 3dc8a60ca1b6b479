# ---------------------------------------------------------------------------------------------------------
# api-certificate: makes sure that the API server's certificate contains every name and address of this
# master. kubeadm issued it when the node joined, and the definition may have more names since.

readonly api_certificate=/etc/kubernetes/pki/apiserver

# One name per line.
api_names() {
  printf '%s\n'<% for (const name of it.apiServerNames) { %> <%= it.sh(name) %><% } if (!it.node.privateIP.includes(":")) { %> $private_ip<% } %>
}

api_certificate_has_all_names() {
  local name missing=() names
  names=$(openssl x509 -in $api_certificate.crt -noout -ext subjectAltName | sed 's/, /\n/g; s/^ *//')
  while read -r name; do
    if ! grep --quiet --ignore-case --line-regexp --fixed-strings \
      --regexp="DNS:$name" --regexp="IP Address:$name" <<<"$names"; then missing+=("$name"); fi
  done < <(api_names)
  [ ${#missing[@]} = 0 ] || die "the API server's certificate does not contain ${missing[*]}"
  [[ $(<$api_certificate.crt) = *"$(other_cas)" ]] ||
    die "$api_certificate.crt does not contain the other certificates in $cluster_ca"
  api_certificate_is_served
}

api_certificate_is_served() {
  local served
  served=$(openssl s_client -connect $private_ip:6443 </dev/null 2>/dev/null | openssl x509 -noout -fingerprint -sha256)
  [ "$served" = "$(openssl x509 -in $api_certificate.crt -noout -fingerprint -sha256)" ] ||
    die 'the API server still uses its old certificate'
}

# One master at a time: if the new certificate does not work, the other API servers still do.
renew_api_certificate() { with_etcd_lock $etcd_endpoint issue_api_certificate; }

# Called while holding the lock.
issue_api_certificate() {
  if ! may_fail /bin/bash "$script" api_certificate_has_all_names; then create_api_certificate; fi
  # The API server reloads the certificate without closing connections.
  wait_for 150 'the API server to use its new certificate' /bin/bash "$script" api_certificate_is_served
  wait_for_api_server
  update_cluster_names
}

create_api_certificate() {
  copy_pki
  rm -f $pki_copy/apiserver.{crt,key} # kubeadm does not replace an existing certificate
  kubeadm init phase certs apiserver --config=$pki_copy/kubeadm.yaml
  install_new_certificates
}

# Masters that join later take the names for their certificates from kubeadm's configuration in the cluster.
update_cluster_names() {
  patch_cluster_configuration <%= it.sh(JSON.stringify({ apiServer: { certSANs: it.clusterNames } })) %>
}

# If the machine lost power while its certificate was being replaced, the certificate may not match its key.
# Then the API server cannot start. Restarting the kubelet makes it retry at once instead of backing off.
repair_api_certificate() {
  if openssl x509 -in $api_certificate.crt -noout -pubkey |
    cmp --silent - <(openssl pkey -in $api_certificate.key -pubout); then return 0; fi
  create_api_certificate
  systemctl restart kubelet
}

<%~ include("@steps/kubeadm_certificates", it) -%>
<%~ include("@steps/cluster_configuration", it) -%>
