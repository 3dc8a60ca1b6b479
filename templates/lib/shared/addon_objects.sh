# shellcheck shell=bash disable=SC2154 # etcd_client.sh has the endpoint
# Reads add-ons and their objects. The caller defines `kube`, which runs kubectl as administrator.
#
# A list of objects has one line for each: API-VERSION KIND NAMESPACE NAME, with "-" for no namespace.
# The record of an add-on has these keys:
#   settings  KIND NAMESPACE ONCE DIGEST SECRET-DIGEST REVISION HELM; DIGEST is "-" until the add-on has become ready
#   objects   the objects of its current version
#   old       those of earlier versions, until a plan has decided what happens to them
#   found     those that were there before hakube applied them, so it never deletes them
#   releases  the namespaces in which it has a Helm release
#   fields    the fields that hakube has set in each object, compressed
#
# The record is a Secret in kube-system, because it has the checksum of the secret file. While the add-on changes, a
# copy without this checksum is directly in etcd, where no webhook can refuse it.

readonly unfinished_records=/hakube/addons/

# Prints all records, oldest first. Each line is ADD-ON KEY TEXT.
addon_records() {
  local unfinished finished
  unfinished=$(etcd_client "$etcd_endpoint" get --prefix --print-value-only $unfinished_records) || return
  finished=$(finished_records) || return
  awk 'NR == FNR { if (NF) newer[$1] = newer[$1] $0 "\n"; next }
    $1 in newer { printf "%s", newer[$1]; newer[$1] = ""; next }
    NF { print }
    END { for (name in newer) printf "%s", newer[name] }' <(printf '%s\n' "$unfinished") - <<<"$finished"
}

finished_records() {
  # shellcheck disable=SC2016 # variables of the template
  kube --namespace=kube-system get secrets --selector=hakube-addon --sort-by=.metadata.creationTimestamp --output=go-template \
    --template='{{range $one := .items}}{{range $key, $text := .data}}# {{index $one.metadata.labels "hakube-addon"}} {{$key}}
{{base64decode $text}}{{"\n"}}{{end}}{{end}}' | awk '$1 == "#" { start = $2 " " $3; next } NF { print start, $0 }'
}

# Reads records, and prints the objects below these keys.
objects_below() { sed --quiet --regexp-extended "s/^[^ ]+ ($1) //p"; } # KEY|KEY...

# Turns a list of objects into a manifest that only names them.
as_manifest() {
  local version kind namespace name
  while read -r version kind namespace name; do
    printf -- "---\n{apiVersion: %s, kind: %s, metadata: {namespace: '%s', name: '%s'}}\n" \
      "$version" "$kind" "${namespace#-}" "${name//\'/\'\'}"
  done
}

# get_objects FORMAT OBJECTS: prints those that exist, in one of kubectl's output formats. With its cache, kubectl
# would ask for a version that an API no longer has, and take the object for gone.
get_objects() {
  local errors
  if [ -z "$2" ]; then return 0; fi
  if { errors=$(as_manifest <<<"$2" | kube get --filename=- --ignore-not-found --cache-dir=/dev/null --output="$1" 2>&1 >&3); } 3>&1
  then return 0; fi
  if [ -z "$errors" ] || grep -vE '^Warning: |no matches for kind|^ensure CRDs' <<<"$errors" >&2; then return 1; fi
  # An object whose kind is unknown does not exist, but its kind may have another version.
  get_objects "$1" "$(in_served_versions "$(grep -o 'kind "[^ ]* in version [^ ]*"' <<<"$errors" | sort --unique)" "$2")"
}

in_served_versions() { # ERRORS OBJECTS
  errors=$1 awk 'function group(version) { sub(/[^\/]+$/, "", version); return version }
    NR == FNR { served[group($1) $2] = $1; next }
    { version = served[group($1) $2] }
    version != "" && version != $1 && index(ENVIRON["errors"], "\"" $2 "\" in version \"" $1 "\"") { $1 = version; print }' \
    <(echo && served_kinds) - <<<"$2"
}

# Prints API-VERSION KIND for all kinds. If the server of an additional API is down, kubectl still prints the others.
served_kinds() { { kube api-resources --no-headers 2>/dev/null || true; } | awk '{ print $(NF - 2), $NF }'; }

# object_fields OBJECTS JSONPATH: prints each object, followed by what the path selects in it
object_fields() {
  local object='{.apiVersion} {.kind} {.metadata.namespace} {.metadata.name}'
  get_objects "jsonpath={range .items[*]}$object$2{\"\\n\"}{end}" "$1" | sed --regexp-extended 's/^([^ ]+ [^ ]+)  /\1 - /'
}

# describe_objects OBJECTS: prints STATE POLICY UID MANAGERS RELEASE OBJECT for each one that exists.
#   STATE     ready, waiting, failed, no-address for a load balancer, or replaced for an old revision of a Helm release
#   POLICY    marked if its author asks Helm to keep it; keep if it holds data; for a StatefulSet with volumes,
#             keeps-claims or deletes-claims; otherwise delete
#   MANAGERS  the programs that have set its fields, each followed by a comma, and then "-"
#   RELEASE   NAMESPACE/NAME of the Helm release that has it, or "/"
describe_objects() { get_objects "go-template=$object_template" "$1"; }

# This is the one meaning of "ready". Numbers are compared as text, because Kubernetes leaves out those that are zero.
# shellcheck disable=SC2016 # variables of the template
readonly object_template='
{{- define "state"}}{{$type := printf "%s %s" .apiVersion .kind}}{{$s := .status}}
  {{- if eq $type "apps/v1 Deployment" "apps/v1 StatefulSet" "apps/v1 DaemonSet"}}
    {{- $wanted := print (or .spec.replicas $s.desiredNumberScheduled 0)}}
    {{- $seen := eq (print .metadata.generation) (print $s.observedGeneration)}}
    {{- $manual := or (eq (print .spec.updateStrategy.type) "OnDelete") .spec.updateStrategy.rollingUpdate.partition}}
    {{- $updated := or $manual (eq $wanted (print (or $s.updatedReplicas $s.updatedNumberScheduled 0)))}}
    {{- $existing := eq $wanted (print (or $s.replicas $s.currentNumberScheduled 0))}}
    {{- $available := eq $wanted (print (or $s.availableReplicas $s.numberAvailable 0))}}
    {{- if or .spec.paused (and $seen $updated $existing $available)}}ready{{else}}waiting{{end}}
  {{- else if eq $type "batch/v1 Job" "apiextensions.k8s.io/v1 CustomResourceDefinition" "apiregistration.k8s.io/v1 APIService"}}
    {{- $state := "waiting"}}{{if .spec.suspend}}{{$state = "ready"}}{{end}}{{range $s.conditions}}{{if eq .status "True"}}
      {{- if eq .type "Complete" "Established" "Available"}}{{$state = "ready"}}{{end}}
      {{- if eq .type "Failed" "FailureTarget"}}{{$state = "failed"}}{{end}}
    {{- end}}{{end}}{{$state}}
  {{- else if and (eq $type "v1 Service") (eq (print .spec.type) "LoadBalancer")}}
    {{- if $s.loadBalancer.ingress}}ready{{else}}no-address{{end}}
  {{- else if and (eq (print .type) "helm.sh/release.v1") (ne (print .metadata.labels.status) "deployed")}}replaced
  {{- else}}ready{{end}}
{{- end}}
{{- define "policy"}}{{$policy := "delete"}}
  {{- if eq .kind "CustomResourceDefinition" "Namespace" "PersistentVolume" "PersistentVolumeClaim"}}{{$policy = "keep"}}{{end}}
  {{- if eq .kind "StatefulSet"}}{{if .spec.volumeClaimTemplates}}{{$policy = "keeps-claims"}}
    {{- if eq (print .spec.persistentVolumeClaimRetentionPolicy.whenDeleted) "Delete"}}{{$policy = "deletes-claims"}}{{end}}
  {{- end}}{{end}}
  {{- $held := false}}{{range .metadata.managedFields}}{{if eq (print .manager) "hakube_hold"}}{{$held = true}}{{end}}{{end}}
  {{- range $key, $value := .metadata.annotations}}
    {{- if and (eq $key "helm.sh/resource-policy") (eq $value "keep") (not $held)}}{{$policy = "marked"}}{{end}}
  {{- end}}{{$policy}}
{{- end}}
{{- define "managers"}}
  {{- range .metadata.managedFields}}{{if ne (print .subresource) "status"}}{{urlquery (print .manager)}},{{end}}{{end}}-
{{- end}}
{{- define "release"}}
  {{- range $key, $value := .metadata.annotations}}{{if eq $key "meta.helm.sh/release-namespace"}}{{urlquery $value}}{{end}}{{end}}/
  {{- range $key, $value := .metadata.annotations}}{{if eq $key "meta.helm.sh/release-name"}}{{urlquery $value}}{{end}}{{end}}
{{- end}}
{{- range .items}}
  {{- template "state" .}} {{template "policy" .}} {{or .metadata.uid "-"}} {{template "managers" .}} {{template "release" .}}
  {{- " "}}{{.apiVersion}} {{.kind}} {{or .metadata.namespace "-"}} {{.metadata.name}}{{"\n"}}
{{- end}}'
