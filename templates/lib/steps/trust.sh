# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# trust: adds the site's CAs to those of the operating system

cas_are_trusted() {
  ca_files file_matches
  ca_files is_in_trust_list
}

trust_cas() {
  install_from_distribution ca-certificates
  ca_files write
  update_trusted_cas
}
