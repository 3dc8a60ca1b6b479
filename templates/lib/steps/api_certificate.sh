# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# api-certificate: makes sure that the API server's certificate contains every name and address of this
# master. kubeadm issued it when the node joined, and the definition may have more names since.

readonly api_certificate=/etc/kubernetes/pki/apiserver

api_certificate_has_all_names() {
  local name missing=() names
  local -x SSL_CERT_FILE=/dev/null # loading the system's CAs takes most of the time of openssl
  for name in apiserver{,-kubelet-client}; do
    has_matching_key "$name" || die "$name.key does not belong to its certificate"
  done
  names=$(openssl x509 -in $api_certificate.crt -noout -ext subjectAltName | sed 's/, /\n/g; s/^ *//')
  for name in "${api_names[@]}"; do
    if ! grep --quiet --ignore-case --line-regexp --fixed-strings \
      --regexp="DNS:$name" --regexp="IP Address:$name" <<<"$names"; then missing+=("$name"); fi
  done
  [ ${#missing[@]} = 0 ] || die "the API server's certificate does not contain ${missing[*]}"
  [[ $(<$api_certificate.crt) = *"$(other_cas)" ]] ||
    die "$api_certificate.crt does not contain the other certificates in $cluster_ca"
  api_certificate_is_served
}

has_matching_key() { # NAME
  openssl x509 -in "/etc/kubernetes/pki/$1.crt" -noout -pubkey | cmp --silent - <(openssl pkey -in "/etc/kubernetes/pki/$1.key" -pubout)
}

api_certificate_is_served() {
  local served
  served=$(openssl s_client -connect "$private_ip:6443" </dev/null 2>/dev/null | openssl x509 -noout -fingerprint -sha256)
  [ "$served" = "$(openssl x509 -in $api_certificate.crt -noout -fingerprint -sha256)" ] ||
    die 'the API server still uses its old certificate'
}
