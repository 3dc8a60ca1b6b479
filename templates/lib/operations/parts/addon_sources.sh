# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Gets the chart or the manifest of the add-on that is named by $addon, and finds its objects.

# These files can have secrets, so they are in memory.
# shellcheck disable=SC2034 # for other files
readonly rendered_chart=$bundle/rendered.yaml listed_objects=$bundle/objects.tsv

# Sets source_path, and source_files: the files of a manifest, or the values of a chart.
fetch_source() {
  mkdir -p "$downloads"
  if [ "$addon_kind" = chart ] && [ ! -x "$downloads/helm" ]; then fetch_helm; fi
  if [ -n "$addon_url" ]; then download_and_verify; else decode_source; fi
  if [ -f "$addon_files/kustomization.txt" ]; then build_kustomization; fi
  source_files=("$source_path")
  if [ "$addon_kind" = chart ]; then source_files=("${addon_values[@]/#/$addon_files/}"); fi
  if [ -f "$secret_file" ]; then source_files+=("$secret_file"); fi
}

fetch_helm() {
  # shellcheck source=/dev/null
  . "$here/cluster/helm.sh"
  download_helm "$downloads"
}

# In the assets, files that are not text are below base64/.
decode_source() {
  local file
  source_path=$addon_files/$addon_file
  if [ ! -d "$addon_files/base64" ]; then return 0; fi
  find "$addon_files/base64" -type f -printf '%P\n' | while IFS= read -r file; do
    base64 --decode "$addon_files/base64/$file" | write "$addon_files/$file" 0600
  done
}

# A remote base has no checksum, so kustomize gets no network.
build_kustomization() {
  local directory
  directory=$source_path/$(<"$addon_files/kustomization.txt") source_path=$bundle/kustomized.yaml
  unshare --net kubectl kustomize "$directory" >"$source_path" || fail_addon 'has a kustomization that kubectl cannot build'
  [ -s "$source_path" ] || fail_addon 'has a kustomization without objects'
}

# list_objects FILE...: prints each object of these manifests, then a tab and its content as JSON. The empty patch
# makes kubectl read the files without asking the cluster, which may not know their kinds yet.
list_objects() {
  local format='{.apiVersion} {.kind} {.metadata.namespace} {.metadata.name}{"\t"}{@}{"\n"}'
  if ! grep --quiet --recursive --invert-match --extended-regexp '^(\s*(#.*)?|---\s*)$' "$@"; then return 0; fi
  kube patch --local --type=merge --patch='{}' --output="jsonpath=$format" "${@/#/--filename=}" |
    sed --regexp-extended "s/^([^ ]+ [^ ]+)  /\1 $addon_namespace /"
}
