# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# old-packs: deletes earlier packs from this master, unless a node may still need them

no_pack_is_unused() {
  local unused
  unused=$(unused_packs)
  [ -z "$unused" ] || die "no node needs these packs: $unused"
}

remove_unused_packs() {
  local unused
  mapfile -t unused < <(unused_packs)
  remove_packs "${unused[@]}"
}

# A pack stays while a kubelet has its version, or a workload names an image that the definition's pack lacks.
unused_packs() {
  local pack old used
  old=$(stored_packs | grep --invert-match "$pack_sha256") || return 0
  # User data can name an earlier pack, and is valid for up to 50 hours.
  if declare -F machines_may_join >/dev/null && [ -n "$(find "$pack_store/site/$pack_sha256" -maxdepth 0 -mmin -3000)" ]; then return 0; fi
  used=$(used_by_cluster) || return 0
  for pack in $old; do
    if ! needed_for "$pack" | grep --fixed-strings --line-regexp --invert-match --file=<(needed_for "$pack_sha256") |
      grep --fixed-strings --line-regexp --file=<(echo "$used") >/dev/null; then echo "$pack"; fi
  done
}

# needed_for PACK: prints its version of Kubernetes and its images
needed_for() { sed -n 's/^kubernetes /v/p; s/^image //p' "$pack_store/site/$1/hakube-pack.txt" | short_names; }

# The status of a pod does not count: it can show any name that the node has for an image.
used_by_cluster() {
  {
    kubectl_admin get nodes --output='jsonpath={.items[*].status.nodeInfo.kubeletVersion} ' &&
      kubectl_admin get pods,deployments,statefulsets,daemonsets,cronjobs --all-namespaces \
        --output='jsonpath={..containers[*].image} {..initContainers[*].image}'
  } | tr ' ' '\n' | short_names | sort --unique
}

# An image has many spellings. They have the same last part, or the same digest.
short_names() { sed 's|.*/||; /^$/d; s/:latest$//; s/@/\n/'; }
