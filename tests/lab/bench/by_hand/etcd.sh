#!/usr/bin/env bash
# Installs etcd. Runs on every master as root.
# Usage: etcd.sh ETCD-VERSION ETCD-RELEASES SHA256
set -euo pipefail
name=etcd-v$1-linux-$(dpkg --print-architecture)
cd "$(mktemp --directory)"
curl --fail --silent --show-error --location --output "$name.tar.gz" "$2/v$1/$name.tar.gz"
echo "$3  $name.tar.gz" | sha256sum --check --quiet
tar --extract --gzip --no-same-owner --file="$name.tar.gz"
install --mode=755 "$name"/etcd{,ctl,utl} /usr/local/bin/

useradd --system --no-create-home --home-dir /var/lib/etcd --shell /usr/sbin/nologin etcd
install --directory --mode=700 --owner=etcd --group=etcd /var/lib/etcd
chown -R root:etcd /etc/etcd
chmod 750 /etc/etcd/pki
chmod 640 /etc/etcd/pki/*.key
systemctl daemon-reload
systemctl enable --quiet etcd
systemctl start --no-block etcd
