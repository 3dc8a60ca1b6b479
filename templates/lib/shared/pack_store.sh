# shellcheck shell=bash
# The packs on a master. Each content is stored once, and everything that the web server sees is a hard link to it.
#
#   parts/SHA256        the content of a file; SHA256.partial while it arrives
#   site/PACK/          the packages and files of the pack with this checksum
#   site/v2/            the images of all packs, because containerd asks for them by name
#
# site/PACK/hakube-pack.txt describes a pack, in lines such as `image NAME` and `part SHA256 SIZE PATH`.

readonly pack_store=/var/lib/hakube-mirror

# Prints the checksum of each pack, the newest first.
stored_packs() {
  { grep --no-messages '^created ' /dev/null "$pack_store"/site/*/hakube-pack.txt || true; } |
    sort --reverse --key=2 | awk -F/ '{ print $(NF - 1) }'
}

# add_pack PACK DESCRIPTION: makes a pack visible, all at once. The description is the checksum of a part.
add_pack() (
  lock_store
  rm -rf new
  awk '$1 == "part" && $4 !~ /^v2\//' "parts/$2" | link_parts new
  ln "parts/$2" new/hakube-pack.txt
  rm -rf "site/$1"
  mv new "site/$1"
  link_images
)

remove_packs() ( # PACK...
  lock_store
  rm -rf "${@/#/site/}"
  link_images
  # An image that a newer pack hides has no link, but stays.
  find parts -type f -links 1 |
    awk 'FILENAME != "-" { listed["parts/" $2]; next } !($0 in listed)' site/*/hakube-pack.txt - |
    xargs --no-run-if-empty rm -f
)

lock_store() {
  cd "$pack_store" || exit
  exec 8>lock
  flock 8
}

# If packs have different images under one name, the newest pack wins.
link_images() {
  local images pack
  images=$(mktemp --directory images.XXXXXX)
  chmod 755 "$images"
  for pack in $(stored_packs); do cat "site/$pack/hakube-pack.txt"; done |
    awk '$1 == "part" && $4 ~ /^v2\// { name = $4; sub(/\.(oci|docker)-[a-z]+$/, "", name); if (!seen[name]++) print }' |
    link_parts "$images"
  ln --symbolic --force --no-dereference "../$images/v2" site/v2.new
  mv --no-target-directory site/v2.new site/v2
  find . -maxdepth 1 -name 'images.*' ! -name "$images" -exec rm -rf {} +
}

# link_parts DIRECTORY: reads the lines of parts. An earlier pack may have lost some, which must not stop the others.
link_parts() {
  local lines sha256 path
  lines=$(cat)
  awk -v top="$1" '{ path = top "/" $4; sub(/\/[^\/]*$/, "", path); print path }' <<<"$lines" | sort --unique |
    xargs --delimiter='\n' mkdir -p
  while read -r _ sha256 _ path; do
    if [ -f "parts/$sha256" ]; then ln "parts/$sha256" "$1/$path"; fi
  done <<<"$lines"
}
