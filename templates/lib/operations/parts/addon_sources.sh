# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# Gets the chart or the manifest of the add-on that is named by $addon.

# Sets source_path.
fetch_source() {
  mkdir -p "$downloads"
  if [ "$addon_kind" = chart ] && [ ! -x "$downloads/helm" ]; then fetch_helm; fi
  if [ -n "$addon_url" ]; then download_source; else decode_source; fi
}

fetch_helm() {
  # shellcheck source=/dev/null
  . "$here/cluster/helm.sh"
  download_helm "$downloads"
}

download_source() {
  local found
  source_path=$downloads/$addon.$addon_file
  if [ ! -f "$source_path" ]; then
    download "$addon_url" "$source_path" "${addon_curl[@]}" || fail_addon "cannot be downloaded from $addon_url"
  fi
  read -r found _ < <(sha256sum "$source_path")
  [ "$found" = "$addon_sha256" ] || fail_addon "has the wrong checksum: $addon_url has $found, but the definition has $addon_sha256"
}

# In the assets, files that are not text are below base64/.
decode_source() {
  local file
  # shellcheck disable=SC2034 # for other files
  source_path=$addon_files/$addon_file
  if [ ! -d "$addon_files/base64" ]; then return 0; fi
  find "$addon_files/base64" -type f -printf '%P\n' | while IFS= read -r file; do
    base64 --decode "$addon_files/base64/$file" | write "$addon_files/$file" 0600
  done
}
