# shellcheck shell=bash
# The request `workloads` of state.sh: what decides whether a drain succeeds, and what it interrupts. Each list has one
# object per line, with fields separated by tabs. Text that users choose is inside JSON, so it cannot start a line.
workloads() {
  local name='{.metadata.namespace}{"\t"}{.metadata.name}{"\t"}' ready='{.status.conditions[?(@.type=="Ready")].status}'
  answer nodes list_objects nodes "$name$ready"'{"\t"}{.spec.unschedulable}' \
    -- pods list_objects pods "$name"'{.spec.nodeName}{"\t"}{.status.phase}{"\t"}{.metadata.deletionTimestamp}{"\t"}{.metadata.labels}{"\t"}{.metadata.ownerReferences}{"\t"}{.spec.volumes[?(@.emptyDir)]}{"\t"}{.spec.volumes[?(@.hostPath)]}{"\t"}{.spec.volumes[?(@.persistentVolumeClaim)]}{"\t"}{.status.conditions[?(@.type=="Ready")]}' \
    -- budgets list_objects poddisruptionbudgets "$name"'{.spec}{"\t"}{.status}{"\t"}{.metadata.ownerReferences}' \
    -- volumes list_objects persistentvolumes "$name"'{.spec.claimRef}{"\t"}{.spec.local}{.spec.hostPath}{"\t"}{.spec.nodeAffinity}'
}

# The request `attachments`: where the cluster has attached its volumes.
attachments() {
  answer lines list_objects volumeattachments \
    '{.metadata.name}{"\t"}{.spec.source.persistentVolumeName}{"\t"}{.spec.nodeName}{"\t"}{.status.attached}'
}

# The requests `old_ca` and `pod_starts`: which pods need the certificate in which a removed CA confirms the new one.
old_ca() { answer since old_ca_confirmed_since; }

old_ca_confirmed_since() {
  local certificate=/etc/kubernetes/pki/apiserver.crt others
  others=$(sed '1,/-END CERTIFICATE-/d' $certificate) || return
  [[ $(</etc/kubernetes/pki/ca.crt) == *"$others"* ]] || stat --format=%Y $certificate
}

pod_starts() {
  answer lines list_objects pods '{.metadata.namespace}{"\t"}{.metadata.name}{"\t"}{.status.conditions[?(@.type=="Ready")].status}{"\t"}{.metadata.deletionTimestamp}{"\t"}{.spec.volumes[*].projected.sources[*].configMap.name}{"\t"}{.status.containerStatuses[*].state.running.startedAt} {.status.initContainerStatuses[*].state.running.startedAt}'
}

# The last line shows that the list is complete, because it may be empty.
list_objects() { # RESOURCE JSONPATH
  kubectl_admin get "$1" --all-namespaces --output="jsonpath={range .items[*]}$2{\"\\n\"}{end}" && echo complete
}
