# shellcheck shell=bash
# Reads the add-ons of a cluster. hakube starts this as root on a master, as the command of an SSH session, after
# shared/etcd_client.sh and shared/addon_objects.sh. It changes nothing.
#
# The protocol on standard input and output, one message per line:
#   node       {"hakube":"addons","protocol":2}
#   installer  addons          the records, and the state of their objects
#              fields          the fields that hakube has set, and who has them today
#              render LENGTH   followed by the bundle of a run: the objects that this run would apply
#   node       two texts in base64, or null if there is no answer
set -uo pipefail
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C

readonly own_server=$1

kube() { timeout 25 kubectl --kubeconfig=/etc/kubernetes/admin.conf --server="https://$own_server" "$@"; }

answer() { printf '{"records":"%s","objects":"%s"}\n' "$(base64 --wrap=0 <<<"$1")" "$(base64 --wrap=0 <<<"$2")"; }

addons() {
  local records objects
  records=$(addon_records) || return
  # The current revision of a Helm release is an object too.
  objects=$(
    objects_below 'objects|old' <<<"$records"
    awk '$2 == "settings" && $8 != "-" { print "v1 Secret", $4, "sh.helm.release.v1." $1 ".v" $8 }' <<<"$records"
  )
  objects=$(describe_objects "$(sort --unique <<<"$objects")") || return
  answer "$(awk '$2 != "fields"' <<<"$records")" "$objects"
}

fields() {
  local records objects name text
  records=$(addon_records) || return
  objects=$(objects_below objects <<<"$records" | sort --unique)
  objects=$(object_fields "$objects" '{"\t"}{.metadata.managedFields}') || return
  records=$(awk '$2 == "fields"' <<<"$records" | while read -r name _ text; do
    base64 --decode <<<"$text" | gunzip | sed "s/^/$name /"
  done) || return
  answer "$records" "$objects"
}

render() { # LENGTH
  local objects
  objects=$(head --bytes="$1" | unshare --mount /bin/bash -ec "$(declare -f list_privately); list_privately") || return
  answer '' "$objects"
}

# Only this session sees these mounts. So a run on this master is not disturbed, and nothing stays behind.
list_privately() {
  mkdir -p /run/hakube /var/lib/hakube
  mount --types=ramfs --options=mode=0755 hakube /run/hakube
  mount --types=tmpfs --options=mode=0755 hakube /var/lib/hakube
  umask 022
  mkdir /run/hakube/bundle
  tar --extract --no-same-owner --directory=/run/hakube/bundle
  /bin/bash /run/hakube/bundle/script.sh --operation addons print_planned_objects </dev/null
}

printf '{"hakube":"addons","protocol":2}\n'
while read -r -t 120 request length; do
  case $request in
    addons | fields) "$request" </dev/null ;;
    render) render "$length" ;;
    *) exit 2 ;;
  esac 2>/dev/null || echo null
done
