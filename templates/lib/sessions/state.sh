# shellcheck shell=bash
# Reads the state of a node in a running cluster. hakube starts this as root, as the command of an SSH
# session, after shared_keys.sh. It changes nothing.
#
# The protocol on standard input and output, one message per line:
#   node       {"hakube":"state","protocol":1}
#   installer  etcd                         the etcd members and their health
#              master LB:PORT HOST:PORT...  the health of this master; HOST:PORT is an API server
#              status LB:PORT HOST:PORT...  both, and the nodes and pods of the cluster
#              in_effect PATTERN...         the services and settings of this node, and the checksums of these files
#              stored                       the settings that the cluster stores
#              certificates                 the cluster's certificates on this node
#              versions                     the versions that an upgrade depends on
#              settings                     the settings that kubeadm stores, and those that differ on this master
#              adoption [CONFIG [PATCHES]]  how kubeadm and people have set up this node and its cluster
#              keys                         the CAs that kubeadm created, and their keys
#              ready HOST:PORT              the answer of this API server to /readyz
#              workloads                    see workloads.sh
#              quit
#   node       one line of JSON per request: the output of programs in base64, empty if they do not answer
set -uo pipefail
umask 077
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
# Only the cluster's CAs count here. Loading those of the system takes most of the time of openssl.
export SSL_CERT_FILE=/dev/null

# output_of COMMAND...: prints its standard output as a JSON string. Even a program that fails may print
# something useful.
output_of() {
  printf '"'
  "$@" 2>/dev/null </dev/null | base64 --wrap=0
  printf '"'
}

# answer NAME COMMAND... [-- NAME COMMAND...]...: prints a line of JSON with the output of each command. A
# dead machine takes seconds to time out, so all commands run at once.
answer() {
  local separator='{' names=() files=() words=() file index
  while [ $# -gt 0 ]; do
    names+=("$1") words=()
    shift
    while [ $# -gt 0 ] && [ "$1" != -- ]; do words+=("$1") && shift; done
    shift || true
    exec {file}< <(output_of "${words[@]}")
    files+=("$file")
  done
  for index in "${!files[@]}"; do
    file=${files[index]}
    printf '%s"%s":' "$separator" "${names[index]}"
    cat <&"$file"
    exec {file}<&-
    separator=,
  done
  printf '}\n'
}

status() { # LB:PORT HOST:PORT...
  local etcd master cluster measure=etcd_waits
  exec {etcd}< <(etcd) {master}< <(master "$@") {cluster}< <(cluster)
  printf '{"etcd":%s,"master":%s,"cluster":%s}\n' "$(cat <&"$etcd")" "$(cat <&"$master")" "$(cat <&"$cluster")"
  exec {etcd}<&- {master}<&- {cluster}<&-
}

# ---------------------------------------------------------------------------------------------------------
# etcd

# Runs etcdctl with this master's certificate. Gives up on a dead member after three seconds.
etcd_client() { # ENDPOINTS ARGUMENT...
  local pki=/etc/etcd/pki
  timeout 20 /usr/local/bin/etcdctl --endpoints="$1" --command-timeout=3s --dial-timeout=2s \
    --cacert=$pki/ca.crt --cert=$pki/server.crt --key=$pki/server.key "${@:2}"
}

readonly own_member=https://127.0.0.1:2379

# Asks this member only, which also works without quorum. etcdctl before 3.6 does not have the option, so
# curl then reads the list that the member gives to other members.
etcd_members() {
  local pki=/etc/etcd/pki url members
  if members=$(etcd_client $own_member member list --consistency=s --write-out=json); then echo "$members" && return; fi
  url=$(sed -n 's/^ETCD_INITIAL_ADVERTISE_PEER_URLS=//p' /etc/etcd/etcd.env)
  # This port offers HTTP/2, but does not speak it.
  curl --fail --silent --http1.1 --max-time 3 --noproxy '*' --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key \
    "$url/members" | sed 's/"id":/"ID":/g; s/.*/{"members":&}/'
}

etcd() {
  local members endpoints
  members=$(etcd_members 2>/dev/null)
  endpoints=$(grep --only-matching 'https://[^",]*:2379' <<<"$members" | paste --serial --delimiters=,)
  answer members printf '%s\n' "$members" \
    -- health etcd_client "${endpoints:-$own_member}" endpoint health --write-out=json \
    -- statuses etcd_client "${endpoints:-$own_member}" endpoint status --write-out=json \
    -- listening listening_endpoints "$endpoints"
}

# Prints the endpoints that accept connections. A member that hangs does so too, but one that is down does not.
listening_endpoints() { # ENDPOINTS
  local endpoint
  for endpoint in ${1//,/ }; do
    # shellcheck disable=SC2016 # expanded by the shell that timeout starts
    timeout 3 bash -c 'address=${1#https://} host=${address%:*} && exec 3<>"/dev/tcp/${host//[][]/}/${address##*:}" && echo "$1"' - "$endpoint" &
  done
  wait
}

# ---------------------------------------------------------------------------------------------------------
# master: its programs and certificates, and how it reaches the API servers

master() { # LB:PORT HOST:PORT...
  answer etcdWaits "${measure:-true}" -- versions program_versions -- certificates certificate_ends -- restore pending_restore \
    -- apiServers check_api_servers "$@" -- answers answering_certificates "$1" -- virtualAddress own_virtual_address "${1%:*}" \
    -- snapshots snapshot_state -- etcdQuota etcd_quota -- sharedKeys shared_key_digests -- userKubeconfigs user_kubeconfigs
}

# Prints the size in bytes at which etcd refuses changes. Before 3.6.6, etcdctl does not know it.
etcd_quota() {
  curl --fail --silent --max-time 3 --noproxy '*' http://127.0.0.1:2381/metrics | sed -n 's/^etcd_server_quota_backend_bytes //p'
}

# Shows why etcd is slow: prints its counters before and after it answers a read.
etcd_waits() {
  local process
  process=$(systemctl show --property=MainPID --value etcd)
  etcd_counters "$process" || return
  etcd_client $own_member --command-timeout=8s get health >/dev/null
  etcd_counters "$process"
}

# Prints the time, the seconds that etcd has spent writing to its log, the number of these writes, and the
# seconds that its threads have waited for a processor.
etcd_counters() { # PROCESS
  {
    curl --fail --silent --max-time 5 --noproxy '*' http://127.0.0.1:2381/metrics
    cat /proc/"$1"/task/*/schedstat
    date '+now %s.%N'
  } | awk '
    /^etcd_disk_wal_fsync_duration_seconds_sum / { disk = $2 }
    /^etcd_disk_wal_fsync_duration_seconds_count / { writes = $2 }
    /^[0-9]+ [0-9]+ [0-9]+$/ { processor += $2 / 1e9 }
    /^now / { now = $2 }
    END { if (writes == "") exit 1; printf "%s %s %s %.3f\n", now, disk, writes, processor }'
}

program_versions() {
  echo "etcd $(/usr/local/bin/etcd --version | sed -n 's/^etcd Version: //p')"
  echo "containerd $(containerd --version | awk '{ sub("^v", "", $3); print $3 }')"
}

# The recovery timer of an unfinished `hakube drill`.
pending_restore() { systemctl show --property=ActiveState --value hakube-restore.timer; }

# Prints the expiry date of each certificate on this node: FILE, a tab, and openssl's output.
certificate_ends() {
  local file
  while read -r file; do
    if [[ $file != *.conf ]]; then
      printf '%s\t%s\n' "$file" "$(openssl x509 -in "$file" -noout -enddate)"
    elif grep --quiet client-certificate-data: "$file"; then # the kubelet's kubeconfig only names its certificate
      printf '%s\t%s\n' "$file" "$(certificate_in "$file" | openssl x509 -noout -enddate)"
    fi
  done < <(certificate_files)
}

# Prints each user for whom an earlier hakube made a kubeconfig, a tab, and its expiry date if the cluster accepts it.
# The user owns the file, and could replace it with a pipe that never ends.
user_kubeconfigs() {
  local directory end
  for directory in /etc/kubernetes/users/*; do
    if [ ! -d "$directory" ]; then continue; fi
    end=$(timeout 2 openssl verify -CAfile /etc/kubernetes/pki/ca.crt "$directory/config.crt" >/dev/null &&
      timeout 2 openssl x509 -in "$directory/config.crt" -noout -enddate)
    printf '%s\t%s\n' "${directory##*/}" "$end"
  done
}

# Runs the load balancer's health check, without a certificate. Prints HOST:PORT and the HTTP status of
# /readyz, or 000 if there is no answer.
check_api_servers() { # HOST:PORT...
  local server
  for server; do readyz "$server" & done
  wait
}

ready() { answer apiServers readyz "$1"; } # HOST:PORT

# A busy API server can miss the first request.
readyz() { # HOST:PORT
  local status
  for _ in 1 2; do
    status=$(curl --silent --output /dev/null --write-out '%{http_code}' --connect-timeout 3 --max-time 8 --noproxy '*' \
      --cacert /etc/kubernetes/pki/ca.crt "https://$1/readyz")
    if [ "$status" = 200 ]; then break; fi
  done
  echo "$1 $status"
}

# Each API server has its own certificate, so its fingerprint shows which one answers. `own` is the
# fingerprint of this master. `seen` are those that answer through the load balancer, which is asked
# several times.
answering_certificates() { # LB:PORT
  echo "own $(openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -fingerprint -sha256)"
  for _ in {1..4}; do answering_certificate "$1" & done
  wait
}

answering_certificate() {
  echo "seen $(timeout 6 openssl s_client -connect "$1" </dev/null 2>/dev/null | openssl x509 -noout -fingerprint -sha256)"
}

# Prints the address of the load balancer if this machine has it, as with keepalived.
own_virtual_address() { ip -oneline -4 address show to "$1/32"; } # HOST

# Prints the newest snapshot in S3, as this master knows it, and the error if its last backup failed.
snapshot_state() {
  if ! systemctl is-enabled --quiet hakube-snapshot.timer; then return; fi
  echo "newest $(cat /var/lib/hakube/backup/newest)"
  if systemctl is-failed --quiet hakube-snapshot; then
    echo "error $(journalctl _SYSTEMD_UNIT=hakube-snapshot.service --lines=1 --output=cat)"
  fi
}

# ---------------------------------------------------------------------------------------------------------
# cluster: nodes and pods according to the API server on this master

kubectl_admin() {
  kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=8s "--server=https://$(own_address):6443" "$@"
}

# Prints the address of this master's API server. It does not depend on the load balancer.
own_address() {
  sed -n 's/^ *- --advertise-address=//p' /etc/kubernetes/manifests/kube-apiserver.yaml | sed 's/.*:.*/[&]/'
}

# Prints one line per node, with fields separated by tabs. Whole documents would be a megabyte for a hundred
# nodes. The API server checks names and labels. Everything else comes from the node itself, so it is JSON,
# where a line feed cannot start the line of another node.
nodes() {
  kubectl_admin get nodes --output='jsonpath={range .items[*]}{.metadata.name}{"\t"}{.metadata.creationTimestamp}{"\t"}{.spec.unschedulable}{"\t"}{.status.conditions[?(@.type=="Ready")]}{"\t"}{.status.nodeInfo}{"\t"}{.status.addresses}{"\t"}{.spec.taints}{"\t"}{.metadata.annotations}{"\t"}{.metadata.labels.node-restriction\.kubernetes\.io/hakube-reboot}{"\n"}{end}'
}

# The same for the pods in kube-system.
pods() {
  kubectl_admin --namespace=kube-system get pods --output='jsonpath={range .items[*]}{.metadata.name}{"\t"}{.spec.nodeName}{"\t"}{.metadata.labels.component}{"\t"}{.metadata.labels.k8s-app}{"\t"}{.status.containerStatuses[0].restartCount}{"\t"}{.status.conditions[?(@.type=="Ready")]}{"\n"}{end}'
}

# Prints why the API server would refuse new pods, in a namespace of the cluster and in one of its users. With
# dryRun it creates none. A webhook has 10 seconds to answer by default.
pod_refusals() {
  local namespace pod='{"apiVersion":"v1","kind":"Pod","metadata":{"name":"hakube-status"},"spec":{"containers":[{"name":"none","image":"none"}]}}'
  for namespace in kube-system default; do
    kubectl_admin --request-timeout=12s create --raw "/api/v1/namespaces/$namespace/pods?dryRun=All" --filename=- 2>&1 >/dev/null <<<"$pod" &
  done
  wait
}

cluster() {
  answer nodes nodes -- pods pods -- podRefusals pod_refusals
}

# ---------------------------------------------------------------------------------------------------------
# certificates, which are public. Keys in the same files are not sent.

certificate_files() {
  local file
  for file in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt /etc/etcd/pki/*.crt /etc/kubernetes/*.conf \
    /var/lib/kubelet/pki/kubelet{-client-current.pem,.crt}; do
    if [ -f "$file" ]; then echo "$file"; fi
  done
}

certificate_in() { # FILE
  case $1 in
    *.conf) sed -n 's/^ *client-certificate-data: //p' "$1" | base64 --decode ;;
    *) sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$1" ;;
  esac
}

certificates() {
  local file separator=''
  printf '{"files":['
  while read -r file; do
    printf '%s{"path":%s,"pem":%s}' "$separator" "$(output_of printf %s "$file")" "$(output_of certificate_in "$file")"
    separator=,
  done < <(certificate_files)
  printf ']}\n'
}

# ---------------------------------------------------------------------------------------------------------
# versions that an upgrade depends on

api_server_version() { sed -n 's/^ *image: .*kube-apiserver:v//p' /etc/kubernetes/manifests/kube-apiserver.yaml; }

versions() {
  printf '{"apiServer":%s,"nodes":%s' "$(output_of api_server_version)" "$(output_of nodes)"
  printf ',"etcdFiles":%s' "$(output_of sha256sum /etc/etcd/etcd.env /etc/systemd/system/etcd.service)"
  printf ',"upgrading":%s}\n' "$(output_of unfinished_upgrade)"
}

unfinished_upgrade() { etcd_client $own_member get --print-value-only /hakube/upgrading; }

# ---------------------------------------------------------------------------------------------------------
# settings of Kubernetes

settings() {
  answer manifests manifest_changes -- controlPlane control_plane_manifests \
    -- given cat /etc/hakube/kubeadm-init.yaml -- network last_network \
    -- cluster stored_settings kubeadm-config ClusterConfiguration \
    -- kubelet stored_settings kubelet-config kubelet \
    -- kubeProxy stored_settings kube-proxy 'config\.conf'
}

# Prints the comment that names the pod network in the last boot script.
last_network() {
  local script=/var/lib/hakube/script.sh
  if [ -f $script ]; then sed -n '/^# network: /{n;p;q}' $script | grep . || echo '# none'; fi
}

control_plane_manifests() {
  local file
  for file in /etc/kubernetes/manifests/kube-{apiserver,controller-manager,scheduler}.yaml; do
    printf '\036' && cat "$file"
  done
}

# Prints what kubeadm would change in the manifests of this master, and a last line if the comparison succeeded. Only a
# kubeadm of the same version can compare.
manifest_changes() {
  local version
  version=v$(api_server_version)
  if [ "$(kubeadm version --output=short)" = "$version" ]; then
    timeout 20 kubeadm upgrade diff "$version" --context-lines=0 || return
  fi
  echo compared
}

stored_settings() { # CONFIGMAP KEY
  kubectl_admin --namespace=kube-system get configmap "$1" --output="jsonpath={.data.$2}"
}

stored() { answer objects stored_objects -- upgrading unfinished_upgrade; }

# Prints nothing unless the API server has said of each object whether it exists.
stored_objects() {
  local list
  list=$(kubectl_admin --namespace=kube-system get --ignore-not-found --output=json \
    configmap/{kubeadm-config,kubelet-config,kube-proxy} deployment/coredns daemonset/kube-proxy) && echo "$list"
}

# ---------------------------------------------------------------------------------------------------------
# what is in effect on this node

in_effect() { # PATTERN...
  local on_master=(true)
  if [ -e /etc/kubernetes/admin.conf ]; then on_master=(); fi
  answer units unit_states -- files describe_files "$@" -- kubelet cat /var/lib/kubelet/config.yaml -- sysctls wrong_sysctls \
    -- kubeletFlags cat /var/lib/kubelet/kubeadm-flags.env \
    -- kubeletCertificate openssl x509 -in /var/lib/kubelet/pki/kubelet.crt -noout -enddate \
    -- running "${on_master[@]}" running_control_plane -- controlPlane "${on_master[@]}" control_plane_manifests \
    -- manifests "${on_master[@]}" manifest_changes -- keepalived "${on_master[@]}" expected_keepalived \
    -- given "${on_master[@]}" cat /etc/hakube/kubeadm-init.yaml -- network "${on_master[@]}" last_network \
    -- services expected_services
}

unit_states() {
  TZ=UTC systemctl show --property=Id,LoadState,ActiveState,UnitFileState,StateChangeTimestamp \
    containerd kubelet etcd keepalived hakube-{api-proxy,api-failover,autoscaling,snapshot.timer}
}

# Prints the checksum of each file, and then its mode, its owner and when it was written.
describe_files() { # PATTERN...
  local file files=()
  # shellcheck disable=SC2048 # the shell has to expand the patterns
  for file in $*; do
    if [ -f "$file" ]; then files+=("$file"); fi
  done
  if [ ${#files[@]} = 0 ]; then return; fi
  sha256sum -- "${files[@]}"
  stat --dereference --format='%04a %U %Y  %n' -- "${files[@]}"
}

# Prints each of hakube's kernel settings that has another value, and this value.
wrong_sysctls() {
  local key wanted value
  while IFS=' =' read -r key wanted; do
    case $key in '#'* | '') continue ;; esac
    key=${key#-} value=none
    read -r value <"/proc/sys/${key//.//}"
    if [ "$value" != "$wanted" ]; then echo "$key $value"; fi
  done </etc/sysctl.d/90-hakube.conf
}

# Prints the command line of each program, after the character 0x1e. Other pods may run the same programs, but not in
# the network of this machine.
running_control_plane() {
  local pid
  for pid in $(pidof kube-apiserver kube-controller-manager kube-scheduler); do
    if [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ]; then printf '\036' && cat "/proc/$pid/cmdline"; fi
  done
}

# Prints the checksum that keepalived's configuration should have. It depends on the interfaces of this machine.
expected_keepalived() {
  local script=/var/lib/hakube/script.sh text
  if [ -e /etc/keepalived/keepalived.conf ] && text=$(bash $script keepalived_configuration); then sha256sum <<<"$text"; fi
}

# Prints the checksums that the scripts of hakube's services should have.
expected_services() {
  local script=/var/lib/hakube/script.sh name text
  for name in api-failover snapshot autoscaling; do
    if [ -e /etc/hakube/$name.sh ] && text=$(bash $script "${name#api-}_script"); then sha256sum <<<"$text"; fi
  done
}

# ---------------------------------------------------------------------------------------------------------
# a cluster that kubeadm created, for `hakube adopt`

kubeadm_etcd_version() {
  local pki=/etc/kubernetes/pki/etcd
  curl --fail --silent --max-time 5 --noproxy '*' --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key \
    https://127.0.0.1:2379/version
}

# etcdctl is not installed yet, so this reads the list that the member gives to other members.
kubeadm_etcd_members() {
  local pki=/etc/kubernetes/pki/etcd url
  url=$(sed -n 's/^ *- --initial-advertise-peer-urls=//p' /etc/kubernetes/manifests/etcd.yaml) || return
  curl --fail --silent --http1.1 --max-time 5 --noproxy '*' --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key \
    "$url/members"
}

# The kubelet reads every file that is not hidden, whatever its suffix.
static_pods() {
  local file
  for file in /etc/kubernetes/manifests/*; do
    if [ -f "$file" ]; then printf '\036%s\n' "${file##*/}" && cat "$file"; fi
  done
}

kubelet_command() { cat "/proc/$(systemctl show --property=MainPID --value kubelet)/cmdline"; }

containerd_settings_with() { base64 --decode <<<"$1" | containerd --config /dev/stdin config migrate; } # BASE64

existing_directory() { test -d "$(base64 --decode <<<"$1")" && echo yes; } # BASE64

# CONFIG is hakube's configuration of containerd, and PATCHES a directory. Both are in base64.
adoption() { # [CONFIG [PATCHES]]
  # shellcheck disable=SC2016 # dpkg-query's own variable
  answer etcd cat /etc/kubernetes/manifests/etcd.yaml -- etcdVersion kubeadm_etcd_version \
    -- etcdMembers kubeadm_etcd_members -- etcdDropIns grep --no-filename '' /etc/systemd/system/etcd.service.d/*.conf \
    -- apiNames openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName \
    -- staticPods static_pods -- patches existing_directory "${2:-}" \
    -- kubelet cat /var/lib/kubelet/config.yaml -- kubeletCommand kubelet_command \
    -- kubectlVersion dpkg-query --show --showformat='${Version}' kubectl \
    -- containerd containerd config migrate -- containerdAfter containerd_settings_with "${1:-}" \
    -- containerdDefaults containerd config default \
    -- dnsReplicas kubectl_admin --namespace=kube-system get deployment coredns --output='jsonpath={.spec.replicas}' \
    -- masters kubectl_admin get nodes --selector=node-role.kubernetes.io/control-plane --output=name \
    -- workloads kubectl_admin get daemonsets,deployments --all-namespaces \
    --output='jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}{"\n"}{end}'
}

keys() {
  local pki=/etc/kubernetes/pki
  answer kubernetesCA cat $pki/ca.crt -- kubernetesCAKey cat $pki/ca.key \
    -- etcdCA cat $pki/etcd/ca.crt -- etcdCAKey cat $pki/etcd/ca.key \
    -- frontProxyCA cat $pki/front-proxy-ca.crt -- frontProxyCAKey cat $pki/front-proxy-ca.key \
    -- serviceAccountKey cat $pki/sa.key
}

main() {
  local words
  printf '{"hakube":"state","protocol":1}\n'
  # After two minutes without a request, the installer is gone.
  while read -r -t 120 -a words; do
    case ${words[0]:-} in
      etcd | master | status | in_effect | stored | certificates | versions | settings | adoption | keys | ready | workloads) "${words[@]}" ;;
      quit) break ;;
      *) printf '{"error":"unknown request"}\n' ;;
    esac
  done
}

main
