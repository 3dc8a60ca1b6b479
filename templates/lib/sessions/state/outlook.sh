# shellcheck shell=bash
# The requests `deprecated_apis`, `charts` and `reboot_need`: what the plan of an upgrade or a reboot tells the user. The
# last line of a list shows that it is complete, because it may be empty.

deprecated_apis() { answer lines deprecated_api_metrics; }

deprecated_api_metrics() {
  curl_admin --fail --max-time 20 "$(own_api_server)/metrics" | sed -n '/^apiserver_requested_deprecated_apis{/p' && echo complete
}

charts() { answer lines chart_metadata; }

# Prints NAMESPACE RELEASE JSON for each release of Helm. Its Secret also has the values, which stay on this master.
chart_metadata() {
  local namespace name release
  kubectl_admin get secrets --all-namespaces --selector=owner=helm,status=deployed \
    --output='jsonpath={range .items[*]}{.metadata.namespace} {.metadata.labels.name} {.data.release}{"\n"}{end}' |
    while read -r namespace name release; do
      echo "$namespace $name $(base64 --decode <<<"$release" | base64 --decode | gunzip | metadata_of_release)"
    done && echo complete
}

metadata_of_release() { grep --only-matching --perl-regexp '"chart":\{"metadata":\K\{.*?\}(?=,"lock":)' | sed -n 1p; }

reboot_need() { answer reason reboot_reason; }
