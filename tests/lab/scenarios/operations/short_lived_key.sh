#!/bin/bash
# short_lived_key.sh FROM TO SECONDS: copies the lab's apt repositories of Kubernetes and Docker, and signs them with a
# new key that expires after this time. Prints its fingerprint, and its end in seconds since 1970.
set -euo pipefail
GNUPGHOME=$(mktemp --directory) && export GNUPGHOME
# The agent removes its sockets after gpgconf has returned, so they can vanish while rm runs.
trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
gpg() { command gpg --batch --yes --quiet --passphrase '' "$@"; }

mkdir "$2"
cp --recursive --symbolic-link "$1"/{kubernetes,docker} "$2/"
gpg --quick-generate-key short-lived rsa2048 sign "seconds=$3"
for list in "$2"/kubernetes/*/*/*/deb/InRelease "$2"/docker/linux/*/dists/*/InRelease; do
  rm "$list"
  gpg --clearsign --output "$list" "${list%InRelease}Release"
done
for key in "$2"/kubernetes/*/*/*/deb/Release.key "$2"/docker/linux/*/gpg; do
  rm "$key"
  gpg --armor --export >"$key"
done
gpg --with-colons --list-keys | awk -F: '$1 == "pub" { end = $7 } $1 == "fpr" { print $10, end }'
