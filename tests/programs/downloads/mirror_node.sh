#!/bin/bash
# Prepares a node of pack_mirror_test.ts: Debian 12 without packages, whose apt lists what it would install, and a
# systemctl that knows only the mirror's service. Arguments: the key of the distribution, and the lab's programs.
set -euo pipefail
mkdir -p /etc/apt/{apt.conf.d,preferences.d} /var/log/apt /var/lib/{apt/lists,cache/archives}/partial /var/lib/{dpkg/{info,updates},nginx}
touch /var/lib/dpkg/status
printf '%s\n' ID=debian VERSION_ID=12 VERSION_CODENAME=bookworm >/etc/os-release
echo 'Dir::Cache "/var/lib/cache"; Dir::Bin::dpkg "/bin/true"; DPkg::Pre-Install-Pkgs { "cat >>/run/installed"; };' \
  >/etc/apt/apt.conf.d/test
mount -t tmpfs tmpfs /usr/share/keyrings
gpg --homedir /run --dearmor <"$1" >/usr/share/keyrings/debian-archive-keyring.gpg
ln --symbolic "$2"/{containerd,ctr} /usr/local/bin/

program() { install --mode=755 <(echo '#!/bin/bash' && cat) "/usr/local/bin/$1"; }
program apt-mark </dev/null
program dpkg-query <<'END'
grep --quiet "/${!#}_" /run/installed && echo installed 1
END
program systemctl <<'END'
case "$*" in
  'restart hakube-mirror')
    mkdir -p /run/hakube-mirror
    setsid $(sed -n 's/^ExecStart=//p' /etc/systemd/system/hakube-mirror.service) >>/run/nginx.log 2>&1 </dev/null &
    date --utc >/run/started
    ;;
  show*) cat /run/started ;;
  is-active*) [ -e /run/hakube-mirror/nginx.pid ] ;;
esac
END
program journalctl <<<'cat /run/nginx.log'
program kubectl <<<'cat /run/in-use'

program start-containerd <<'END'
containerd --config /run/containerd.toml >/run/containerd.log 2>&1 </dev/null &
until [ -S /run/containerd/containerd.sock ]; do kill -0 $! && sleep 0.1 || exit; done
END
program pull <<'END'
ctr images pull --skip-metadata --snapshotter native --platform linux/amd64 --hosts-dir /etc/containerd/certs.d "$1" >/dev/null &&
  ctr images remove --sync "$1"
END
cat >/run/containerd.toml <<END
version = 3
imports = []
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.nri.v1.nri", "io.containerd.internal.v1.opt"]
[[plugins."io.containerd.transfer.v1.local".unpack_config]]
platform = "linux/amd64"
snapshotter = "native"
END
