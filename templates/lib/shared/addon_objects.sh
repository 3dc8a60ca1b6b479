# shellcheck shell=bash
# Reads add-ons and their objects. The caller defines `kube`, which runs kubectl as administrator.
#
# A list of objects has one line for each: API-VERSION KIND NAMESPACE NAME, with "-" for no namespace.
# The record of an add-on is a Secret in kube-system, because it has the checksum of the secret file. Its keys are:
#   settings  KIND NAMESPACE ONCE DIGEST SECRET-DIGEST REVISION; DIGEST is "-" until the add-on has become ready
#   objects   the objects that hakube has applied
#   found     those of them that were there before, so hakube never deletes them

# Prints all records, oldest first. Each line is ADD-ON KEY TEXT.
addon_records() {
  local name key text
  # shellcheck disable=SC2016 # variables of the template
  kube --namespace=kube-system get secrets --selector=hakube-addon --sort-by=.metadata.creationTimestamp --output=go-template \
    --template='{{range $one := .items}}{{range $key, $text := .data}}{{index $one.metadata.labels "hakube-addon"}} {{$key}} {{$text}}{{"\n"}}{{end}}{{end}}' |
    while read -r name key text; do base64 --decode <<<"$text" | awk -v start="$name $key" 'NF { print start, $0 }'; done
}

# Reads records, and prints their objects. The revision of a Helm release is an object too.
recorded_objects() {
  awk '$2 == "settings" && $8 != "-" { print "v1 Secret", $4, "sh.helm.release.v1." $1 ".v" $8 }
    $2 == "objects" { sub(/^[^ ]+ [^ ]+ /, ""); print }'
}

# Turns a list of objects into a manifest that only names them.
as_manifest() {
  local version kind namespace name
  while read -r version kind namespace name; do
    printf -- "---\n{apiVersion: %s, kind: %s, metadata: {namespace: '%s', name: '%s'}}\n" \
      "$version" "$kind" "${namespace#-}" "${name//\'/\'\'}"
  done
}

# Reads a manifest, and prints STATE POLICY OBJECT for each of its objects that exists.
#   STATE   ready, waiting, or replaced for a revision of a Helm release that is not the current one
#   POLICY  keep if deleting it can lose data, or if its author asks Helm to keep it; otherwise delete
describe_objects() {
  local manifest errors
  manifest=$(cat)
  if [ -z "$manifest" ]; then return 0; fi
  if { errors=$(kube get --filename=- --ignore-not-found --output=go-template --template="$object_template" <<<"$manifest" 2>&1 >&3); } 3>&1; then
    return 0
  fi
  # An object whose kind is unknown does not exist.
  [ -n "$errors" ] && ! grep -vE '^Warning: |no matches for kind|^ensure CRDs' <<<"$errors" >&2
}

# Numbers are compared as text, because Kubernetes leaves out those that are zero.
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
    {{- if and $seen $updated $existing $available}}ready{{else}}waiting{{end}}
  {{- else if eq $type "batch/v1 Job" "apiextensions.k8s.io/v1 CustomResourceDefinition" "apiregistration.k8s.io/v1 APIService"}}
    {{- $state := "waiting"}}{{range $s.conditions}}
      {{- if and (eq .type "Complete" "Established" "Available") (eq .status "True")}}{{$state = "ready"}}{{end}}
    {{- end}}{{$state}}
  {{- else if and (eq (print .type) "helm.sh/release.v1") (ne (print .metadata.labels.status) "deployed")}}replaced
  {{- else}}ready{{end}}
{{- end}}
{{- define "object"}}{{$policy := "delete"}}
  {{- if eq .kind "CustomResourceDefinition" "Namespace" "PersistentVolume" "PersistentVolumeClaim"}}{{$policy = "keep"}}{{end}}
  {{- range $key, $value := .metadata.annotations}}
    {{- if and (eq $key "helm.sh/resource-policy") (eq $value "keep")}}{{$policy = "keep"}}{{end}}
  {{- end}}
  {{- template "state" .}} {{$policy}} {{.apiVersion}} {{.kind}} {{or .metadata.namespace "-"}} {{.metadata.name}}{{"\n"}}
{{- end}}
{{- if eq .kind "List"}}{{range .items}}{{template "object" .}}{{end}}{{else}}{{template "object" .}}{{end}}'
