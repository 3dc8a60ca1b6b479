network_files() {
<%~ include("@steps/files", { ...it, files: it.filesOf("network") }) -%>
}

<% if (it.network.policy) { -%>
network_is_applied() {
  network_exists
  kubectl_admin get validatingadmissionpolicy{,binding}/<%= it.network.policy.name %> --output=name
}

<% } -%>
<%= it.network.policy ? "network_exists" : "network_is_applied" %>() { kubectl_admin --namespace=<%= it.network.namespace %> get <%= it.network.workloads.join(" ") %> --output=name; }

<% if (it.network.helm) { -%>
# Helm renders <%= it.network.name %>'s chart on this machine, without access to the cluster.
<% } else { -%>
# Applies <%= it.network.name %>'s own manifest. kubectl's kustomize inserts the cluster's pod network.
<% } -%>
apply_network_once() {
  network_files write
<% if (it.network.policy) { -%>
  # Only the policy is missing, so the running version of <%= it.network.name %> stays.
  if network_exists 2>/dev/null; then
    retry_for 120 kubectl_admin apply --filename=/etc/hakube/network/<%= it.network.policy.file %>
    return
  fi
<% } -%>
  download <%= it.sh(it.network.url) %> /etc/hakube/network/<%= it.network.file %><%~ it.curlOptions("manifests-" + it.network.name) %>

<% for (const { sha256 } of it.network.earlier) { -%>
  # The mirror may still have the release of an earlier hakube.
  printf '%s  %s\n' <%= sha256 %> /etc/hakube/network/<%= it.network.file %> | sha256sum --check --status ||
<% } -%>
  printf '%s  %s\n' <%= it.network.sha256 %> /etc/hakube/network/<%= it.network.file %> | sha256sum --check --quiet ||
    die "<%= it.network.name %>'s <%= it.network.helm ? "chart" : "manifest" %> does not have the expected checksum"
<% if (it.network.helm) { -%>
  make_manifest
<% } -%>
  kubectl kustomize /etc/hakube/network >/etc/hakube/network/applied.yaml
  grep --quiet --fixed-strings <%= it.sh(it.network.proof) %> /etc/hakube/network/applied.yaml
  # A slow API server cannot check the objects in its first minute.
  retry_for 120 kubectl_admin apply --filename=/etc/hakube/network/applied.yaml
}
<% if (it.network.helm) { -%>

declare -A helm_sha256=(<% for (const [architecture, sum] of Object.entries(it.network.helm.sha256)) { %>[<%= architecture %>]=<%= sum %> <% } %>)

make_manifest() {
  local architecture name directory
  architecture=$(uname --machine | sed 's/x86_64/amd64/; s/aarch64/arm64/') name=helm-v<%= it.network.helm.version %>-linux-$architecture
  directory=$(mktemp --directory)
  download <%= it.sh(it.network.helm.url) %>/"$name.tar.gz" "$directory/helm.tar.gz"<%~ it.curlOptions("helmReleases") %>

  printf '%s  %s\n' "${helm_sha256[$architecture]}" "$directory/helm.tar.gz" | sha256sum --check --quiet ||
    die "the downloaded $name.tar.gz does not have the expected checksum"
  tar --extract --gzip --no-same-owner --strip-components=1 --directory="$directory" --file="$directory/helm.tar.gz"
  HOME=$directory "$directory/helm" template <%= it.network.name %> /etc/hakube/network/<%= it.network.file %> \
    --namespace=<%= it.network.namespace %> --kube-version=$kubernetes_version \
    --values=/etc/hakube/network/values.yaml >/etc/hakube/network/<%= it.network.name %>.yaml
  rm -rf "$directory"
}
<% } -%>
