# shellcheck shell=bash
# The request `recovery`: what a master has got from the assets, for `hakube assets recover`.

recovery() {
  local pki=/etc/kubernetes/pki
  answer kubernetesCA cat $pki/ca.crt -- kubernetesCAKey cat $pki/ca.key \
    -- etcdCA cat $pki/etcd/ca.crt -- frontProxyCA cat $pki/front-proxy-ca.crt \
    -- serviceAccountKey cat $pki/sa.key -- serviceAccountPublicKeys cat $pki/sa.pub \
    -- encryption cat /etc/kubernetes/encryption/config.yaml -- script cat /var/lib/hakube/script.sh
}
