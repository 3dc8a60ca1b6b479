<% if (it.filesOf("trust").length > 0) { -%>
# ---------------------------------------------------------------------------------------------------------
# trust: adds the site's CAs to those of the operating system

ca_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("trust") }) -%>
}

cas_are_trusted() {
  ca_files file_matches
  ca_files is_in_trust_list
}

<% if (it.node.packageManager === "apt") { -%>
# The system's list has a link with the same name to the file.
is_in_trust_list() { # PATH MODE
  local name=${1##*/}
  if ! [ "/etc/ssl/certs/${name%.crt}.pem" -ef "$1" ] ||
    ! grep --quiet --fixed-strings "$(sed -n 2p "$1")" /etc/ssl/certs/ca-certificates.crt; then
    die "$1 is not in the system's list of trusted CAs"
  fi
}
<% } else { -%>
is_in_trust_list() { # PATH MODE
  # The lines of the list can have another length.
  grep --quiet --fixed-strings "$(sed '1d; $d' "$1" | tr --delete '\n')" \
    <(tr --delete '\n' </etc/pki/tls/certs/ca-bundle.crt) || die "$1 is not in the system's list of trusted CAs"
}
<% } -%>

trust_cas() {
  install_from_distribution ca-certificates
  ca_files write
  <%= it.node.packageManager === "apt" ? "update-ca-certificates" : "update-ca-trust extract" %>
}

<% } -%>
