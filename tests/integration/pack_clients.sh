#!/bin/bash
# Uses site.tar as docs/air-gapped.md says, with real clients. pack_test.ts runs it in its own network and processes.
# Arguments: the lab's programs, and the images to pull.
set -euo pipefail
PATH=$1:$PATH:/usr/sbin
url=http://127.0.0.1:8080
ip link set lo up

mkdir site && tar -xf site.tar -C site
(cd site && sha256sum --check --quiet SHA256SUMS && nginx -p "$PWD" -c nginx.conf)

# Like a node without packages, but it only downloads.
mkdir -p apt/{lists,cache/archives}/partial apt/empty && touch apt/status
sed "s|PACK_URL|$url|; s|/usr/share/keyrings/.*|$PWD/key.asc|" site/debian-12.sources >apt/sources/os.sources
cat >apt/config <<END
Dir::Etc::Parts "$PWD/apt/empty"; Dir::Etc::SourceList "/dev/null"; Dir::Etc::SourceParts "$PWD/apt/sources";
Dir::State::Lists "$PWD/apt/lists"; Dir::State::Status "$PWD/apt/status"; Dir::Cache "$PWD/apt/cache";
APT::Architecture "amd64"; APT::Sandbox::User "root";
END
export APT_CONFIG=$PWD/apt/config
curl --fail --silent --show-error --output packed-key.asc "$url/download.docker.com/linux/debian/gpg"
apt-get update --error-on=any >&2
apt-get install --yes --download-only 'kubelet=1.36.8-*' 'containerd.io=2.3.6-*' socat >&2
(cd apt/cache/archives && echo ./*.deb)

echo 'Origin: changed' | sed -i '/^Date:/r /dev/stdin' site/pkgs.k8s.io/*/*/*/deb/InRelease
rm apt/lists/*InRelease
{ apt-get update --error-on=any 2>&1 || true; } | grep --only-matching --max-count=1 BADSIG

pull_images() { # IMAGE...
  local image
  for image; do
    ctr --address "$PWD/containerd.sock" images pull --snapshotter native --platform linux/amd64 \
      --hosts-dir "$PWD/hosts" "$image" >/dev/null
  done
  ctr --address "$PWD/containerd.sock" images list --quiet | wc --lines
  ctr --address "$PWD/containerd.sock" images remove --sync "$@" >&2
}

cat >containerd.toml <<END
version = 3
root = "$PWD/containerd"
state = "$PWD/state"
imports = []
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.nri.v1.nri", "io.containerd.internal.v1.opt"]
grpc.address = "$PWD/containerd.sock"
[[plugins."io.containerd.transfer.v1.local".unpack_config]]
platform = "linux/amd64"
snapshotter = "native"
END
mount -t tmpfs tmpfs /run
containerd --config containerd.toml 2>containerd.log &
until [ -S containerd.sock ]; do kill -0 $! && sleep 0.1 || exit; done
pull_images "${@:2}"

# Another web server, with only the rule from the guide.
sed '/location = /d; s|root \.;|& location ~ /manifests/ { default_type application/vnd.oci.image.index.v1+json; }|
  s|8080|8081|; s|nginx.pid|other.pid|' site/nginx.conf >site/other.conf
nginx -p "$PWD/site" -c other.conf
sed -i 's|8080|8081|' hosts/*/hosts.toml
pull_images "${@:2}"
