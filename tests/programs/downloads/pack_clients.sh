#!/bin/bash
# Uses site.tar as docs/air-gapped.md says, with real clients. pack_test.ts runs it in its own network and processes.
# Arguments: the lab's programs, the image pause, and the other images to pull.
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

# shellcheck source=containerd_clients.sh
. "$(dirname "$0")/containerd_clients.sh"

# Boot scripts of the release 32fa728d ask for the manifests of all platforms.
pull_with_metadata() { ctr --namespace k8s.io images pull "$1"; }

start_containerd true
pull_each pull_as_kubelet "${@:3}" docker.io/traefik:v3
stop_containerd
start_containerd false
pull_each pull_as_kubelet "${@:3}" docker.io/traefik:v3
pull_each pull_image "${@:3}"
pull_each pull_with_metadata "$2"

# Another web server, with only the rule from the guide.
sed '/location = /d; s|root \.;|& location ~ /manifests/ { default_type application/vnd.oci.image.index.v1+json; }|
  s|8080|8081|; s|nginx.pid|other.pid|' site/nginx.conf >site/other.conf
nginx -p "$PWD/site" -c other.conf
sed -i 's|8080|8081|' hosts/*/hosts.toml
pull_each pull_image "${@:3}"
