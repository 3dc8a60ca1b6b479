# shellcheck shell=bash disable=SC2154 # the values come from the node's script, and from cluster/addons/NAME/settings.sh
# The record of the add-on that is named by $addon. shared/addon_objects.sh describes its keys, and where it is stored.

read_records() { records=$(addon_records); }

recorded() { sed -n "s/^$addon $1 //p" <<<"$records"; } # KEY

# Prints "-" if there is no record.
recorded_setting() { # NAME
  local -A field=([kind]=0 [namespace]=1 [once]=2 [digest]=3 [secret]=4 [revision]=5)
  local settings
  read -r -a settings <<<"$(recorded settings)"
  echo "${settings[${field[$1]}]:--}"
}

# set_recorded KEY TEXT: changes the record in memory. store_record writes it.
set_recorded() { records=$(sed "/^$addon $1 /d" <<<"$records" && lines "$2" | sed "s/^/$addon $1 /"); }

set_settings() { set_recorded settings "$addon_kind $addon_namespace $addon_once $*"; } # DIGEST SECRET-DIGEST REVISION [HELM]

# The records of earlier releases of hakube have only the namespace in their settings.
recorded_releases() {
  { recorded releases && recorded settings | awk '$1 == "chart" { print $2 }'; } | sort --unique
}

# record_start OBJECTS REVISION: records the objects of the new version, before the first one is applied.
# Sets in_release to those that the Helm release of this add-on has already.
record_start() {
  local described existing found
  described=$(describe_objects "$1")
  existing=$(only_objects <<<"$described")
  # hakube takes over a Helm release that has the name and the namespace of a chart.
  in_release=$(awk -v release="$addon_namespace/$addon" '$5 == release' <<<"$described" | only_objects)
  if [ "$addon_kind" = manifest ]; then in_release=''; fi
  # An object keeps this mark when it moves from one add-on to another.
  found=$(
    recorded found | except "$1"
    among "$(objects_below found <<<"$records")" <<<"$existing"
    except "$(objects_below 'objects|old' <<<"$records" && lines "$in_release")" <<<"$existing"
  )
  set_recorded found "$found"
  set_recorded releases "$(recorded_releases)"
  set_recorded fields ''
  set_settings - - "$2"
  record_objects "$1"
}

# record_objects OBJECTS: these are the current ones, and all others are old
record_objects() {
  set_recorded old "$({ recorded objects && recorded old; } | except "$1")"
  set_recorded objects "$1"
  store_record
}

record_success() {
  local revision=- helm_major=- filter fields
  if [ "$addon_kind" = chart ]; then revision=$(last_revision deployed) helm_major=$(helm_major); fi
  # When someone edits a field, its manager loses it. So these lists show later what was edited.
  printf -v filter '{range .metadata.managedFields[?(@.manager=="%s")]}{"\\t"}{.fieldsV1}{end}' "hakube-$addon" helm
  fields=$(object_fields "$(recorded objects)" "$filter")
  set_recorded objects "$(cut --fields=1 <<<"$fields")"
  set_recorded fields "$(gzip <<<"$fields" | base64 --wrap=0)"
  set_settings "$addon_digest" "$secret_digest" "$revision" "$helm_major"
  store_record
}

# From here on, hakube neither changes nor deletes its objects.
record_handover() {
  set_recorded old ''
  set_settings "$addon_digest" "$secret_digest" -
  store_record
}

store_record() {
  local key data=''
  if [ "$(recorded_setting digest)" = - ]; then
    sed -n "/^$addon /p" <<<"$records" | etcd_client "$etcd_endpoint" put "$unfinished_records$addon" >/dev/null
    return
  fi
  for key in settings objects old found releases fields; do data+="$key: '$(recorded $key | base64 --wrap=0)', "; done
  kube apply --server-side --force-conflicts --field-manager=hakube --filename=- >/dev/null <<END
apiVersion: v1
kind: Secret
metadata: {namespace: kube-system, name: hakube-addon-$addon, labels: {hakube-addon: "$addon"}}
data: {$data}
END
  etcd_client "$etcd_endpoint" del "$unfinished_records$addon" >/dev/null
}

# In this order, an interruption cannot bring back the record of an earlier version.
delete_record() {
  kube --namespace=kube-system delete secret "hakube-addon-$addon" --ignore-not-found >/dev/null
  etcd_client "$etcd_endpoint" del "$unfinished_records$addon" >/dev/null
}
