# shellcheck shell=bash disable=SC2034 # these variables are used by the caller
# Creates CAs and certificates (ECDSA P-256) for kubeadm and etcd.

new_key() { openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "pki/$1.key" 2>>openssl.log; }

new_ca() { # NAME COMMON-NAME
  new_key "$1"
  openssl req -x509 -new -key "pki/$1.key" -sha256 -days 3650 -subj "/CN=$2" -out "pki/$1.crt" \
    -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign
}

new_certificate() { # NAME CA COMMON-NAME USAGES [ALTERNATIVE-NAMES]
  new_key "$1"
  {
    printf '%s\n' basicConstraints=critical,CA:FALSE keyUsage=critical,digitalSignature "extendedKeyUsage=$4"
    if [ -n "${5:-}" ]; then echo "subjectAltName=$5"; fi
  } >"pki/$1.ext"
  openssl req -new -key "pki/$1.key" -subj "/CN=$3" |
    openssl x509 -req -CA "pki/$2.crt" -CAkey "pki/$2.key" -sha256 -days 365 -extfile "pki/$1.ext" \
      -out "pki/$1.crt" 2>>openssl.log
}

create_certificates() {
  local node names
  mkdir -p pki
  new_ca ca kubernetes
  new_ca front-proxy-ca front-proxy-ca
  new_ca etcd-ca etcd-ca
  new_key sa
  openssl pkey -in pki/sa.key -pubout -out pki/sa.pub
  # shellcheck disable=SC2154 # set by the caller
  for node in "${masters[@]}"; do
    names=DNS:$node,DNS:localhost,IP:${address[$node]},IP:127.0.0.1
    new_certificate "$node-server" etcd-ca "$node" serverAuth,clientAuth "$names"
    new_certificate "$node-peer" etcd-ca "$node" serverAuth,clientAuth "$names"
    new_certificate "$node-apiserver-etcd-client" etcd-ca "kube-apiserver-etcd-client-$node" clientAuth
    new_certificate "$node-front-proxy-client" front-proxy-ca front-proxy-client clientAuth
  done
  encryption_key=$(openssl rand -base64 32)
  token=$(openssl rand -hex 3).$(openssl rand -hex 8)
  ca_hash=$(openssl x509 -in pki/ca.crt -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum)
  ca_hash=sha256:${ca_hash%% *}
}
