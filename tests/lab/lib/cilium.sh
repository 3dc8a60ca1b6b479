# shellcheck shell=bash
# Builds Cilium, to test it as a pod network. Its agent compiles programs for the kernel, so its image contains clang.
# Envoy is a stand-in. Only network policies for HTTP need it.

cilium_packages='clang-19'

has_cilium() { ! is_prebuilt && [ -x "$bin/cilium-operator" ]; }

# cilium_programs FUNCTION
cilium_programs() {
  local program directory module=github.com/cilium/cilium flags
  flags="-X $module/pkg/version.ciliumVersion=$cilium"
  while read -r program directory; do
    "$1" "cilium-$program" $module@v$cilium "./$directory" "$flags"
  done <<'END_OF_PROGRAMS'
agent daemon
cni plugins/cilium-cni
dbg cilium-dbg
health-responder cilium-health/responder
mount tools/mount
sysctlfix tools/sysctlfix
END_OF_PROGRAMS
  "$1" helm helm.sh/helm/v4@v$helm ./cmd/helm "-X helm.sh/helm/v4/internal/version.version=v$helm"
  "$1" cilium-operator $module@v$cilium ./operator "$flags" -tags ipam_provider_operator
}

# cilium_chart: builds cilium/, with the chart and Helm, which renders it
cilium_chart() {
  mkdir -p "$site/cilium" "$work/chart" "$work/helm/linux-$arch"
  cp --recursive "$(module_source "github.com/cilium/cilium@v$cilium")/install/kubernetes/cilium" "$work/chart/"
  # The stand-in for Envoy has another digest. Not every host of the lab has the capability SYS_RESOURCE, and only
  # Linux before 5.11 needs it.
  sed --in-place '/cilium-envoy"$/,/useDigest/s/useDigest: true/useDigest: false/; /- SYS_RESOURCE$/d' "$work/chart/cilium/values.yaml"
  archive "$work/chart" cilium >"$site/cilium/cilium-$cilium.tgz"
  cp "$bin/helm" "$work/helm/linux-$arch/"
  archive "$work/helm" "linux-$arch" >"$site/cilium/helm-v$helm-linux-$arch.tar.gz"
}

cilium_images() {
  local source program envoy
  source=$(module_source "github.com/cilium/cilium@v$cilium")
  cilium_tools "$work/cilium"
  for program in agent dbg health-responder mount sysctlfix; do cp "$bin/cilium-$program" "$work/cilium/usr/bin/"; done
  install -D "$bin/cilium-cni" "$work/cilium/opt/cni/bin/cilium-cni"
  install -D "$bin/cni-loopback" "$work/cilium/cni/loopback"
  install "$source"/{images/cilium/init-container,plugins/cilium-cni/install-plugin,plugins/cilium-cni/cni-uninstall}.sh "$work/cilium/"
  mkdir -p "$work/cilium/var/lib/cilium"
  cp --recursive "$source/bpf" "$work/cilium/var/lib/cilium/"
  layer cilium
  image "cilium/cilium:v$cilium" '' cilium

  program_layer cilium-operator usr/bin/cilium-operator-generic "$bin/cilium-operator"
  image "cilium/operator-generic:v$cilium" '' cilium-operator
  program_layer cilium-envoy usr/bin/cilium-envoy-starter "$lab/files/cilium-envoy-starter"
  envoy=$(sed -nE '/cilium-envoy"$/,/tag:/s/.*tag: "(.*)"/\1/p' "$source/install/kubernetes/cilium/values.yaml" | sort --unique)
  image "cilium/cilium-envoy:$envoy" '' network-tools cilium-envoy
}

# cilium_tools DIRECTORY: a shell, the packet filter's tools, and clang
cilium_tools() {
  system_with "$cache/cilium-debs" "$work/system-with-clang"
  local base=$work/system-with-clang
  local network_programs=("${network_programs[@]}" bin/{basename,clang,dirname,mktemp,mount,nsenter})
  mv "$base/usr/lib/llvm-19/bin/clang" "$base/usr/bin/"
  network_tools "$1"
}
