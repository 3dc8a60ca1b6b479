# shellcheck shell=bash
# The requests `in_effect` and `exits`: the services, files and settings of this node, and why a program keeps exiting.

in_effect() { # PATTERN...
  local on_master=()
  if [ -e /etc/kubernetes/admin.conf ]; then
    on_master=(-- running running_control_plane -- controlPlane control_plane_manifests -- manifests manifest_changes
      -- keepalived expected_keepalived -- given cat /etc/hakube/kubeadm-init.yaml -- network last_network -- wrongKeys wrong_keys
      -- etcd cat /etc/etcd/etcd.env)
  fi
  answer units unit_states "$@" -- files describe_files "$@" -- kubelet cat /var/lib/kubelet/config.yaml \
    -- kubeletFlags cat /var/lib/kubelet/kubeadm-flags.env -- kubeletCertificate kubelet_certificate \
    -- kubeletPolicies kubelet_policies -- sysctls wrong_sysctls -- services expected_services -- host host_entries \
    -- hasFirewall has_firewall -- firewallSources firewall_sources -- packages packages \
    -- kubeletLogin kubelet_login_certificate \
    -- disks df --block-size=1 --output=avail,target / /var/log /var/lib/{containerd,kubelet} "${on_master[@]}"
}

# Only one of the two commands knows these packages. Debian can have rpm too, but no database for it.
packages() {
  # shellcheck disable=SC2016 # dpkg-query's own variables
  dpkg-query --show --showformat='${Package} ${db:Status-Status} ${Version}\n' kubeadm kubelet containerd.io 2>/dev/null || true
  if [ ! -d /var/lib/rpm ] && [ ! -d /usr/lib/sysimage/rpm ]; then return 0; fi
  rpm --query --queryformat='%{NAME} installed %{VERSION}-%{RELEASE}\n' kubeadm kubelet containerd.io 2>/dev/null || true
}

# Listing the rules of a firewall is slow, so hakube asks for them only if this prints something.
has_firewall() {
  if [[ -d /run/firewalld ]] || [[ -f /etc/ufw/ufw.conf && $(</etc/ufw/ufw.conf) == *$'\nENABLED=yes'* ]]; then echo yes; fi
}

# Prints the addresses for which hakube has added rules to the firewall.
firewall_sources() {
  if [ ! -e /var/lib/hakube/firewall ]; then return 0; fi
  sed --quiet --regexp-extended 's/.*(from |source address=)([0-9a-f.:]+) .*/\2/p' /var/lib/hakube/firewall | sort --unique
}

# Asks about the units of packages, and those among these files. One that does not exist would take systemd just as long.
unit_states() { # PATTERN...
  local file units=(containerd kubelet keepalived)
  for file; do
    if [[ $file =~ ^/etc/systemd/system/([a-z-]+\.(service|timer))$ ]]; then units+=("${BASH_REMATCH[1]%.service}"); fi
  done
  TZ=UTC systemctl show --property=Id,LoadState,ActiveState,SubState,NRestarts,UnitFileState,StateChangeTimestamp "${units[@]}"
}

# hakube asks this only about a program that does not run, so a healthy node does not have to search its logs.
exits() { # service|pod NAME
  case $1 in
    service) answer log service_errors "$2" ;;
    pod) answer log pod_errors "$2" ;;
  esac
}

# Prints the errors of the last minute, and a line for each time that systemd has started the service again.
service_errors() { # UNIT
  timeout 5 journalctl --unit="$1" --since=-1min --output=cat |
    grep --extended-regexp --regexp='\.service: (Scheduled restart job|Failed to|Failed at step)' \
      --regexp='^(panic: |Error: |containerd: |[EF][0-9]{4} )' --regexp='"level":"(fatal|panic)"|permanently removed' |
    tail --lines=100 | cut --bytes=-1000
}

# Prints the name of the newest log of a pod of the control plane, and its end. The name is the number of restarts.
pod_errors() { # PROGRAM
  local file newest=''
  for file in /var/log/pods/kube-system_"$1"-*/"$1"/*.log; do
    if [ "$file" -nt "$newest" ]; then newest=$file; fi
  done
  if [ -n "$newest" ]; then echo "${newest##*/}" && tail --lines=100 "$newest" | cut --bytes=-1000; fi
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

# Prints the policies that the kubelet has noted for CPUs and memory, and the lines of its settings that name one.
kubelet_policies() {
  grep --with-filename --only-matching --extended-regexp '"policyName":"[A-Za-z]*"|^(cpu|memory)ManagerPolicy:' \
    /var/lib/kubelet/{{cpu,memory}_manager_state,config.yaml} /etc/hakube/kubelet/node.conf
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

# Prints the state of each package, module, kernel setting and service of the key host.
host_entries() { if [ -e /etc/hakube/host.list ]; then bash /var/lib/hakube/script.sh host_state; fi; }

# Prints the command line of each program, after the character 0x1e. Other pods may run the same programs, but not in
# the network of this machine.
running_control_plane() {
  local pid
  for pid in $(pidof kube-apiserver kube-controller-manager kube-scheduler); do
    if [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ]; then printf '\036' && cat "/proc/$pid/cmdline"; fi
  done
}

# Prints the keys from kubeadm that do not belong to their certificates. It writes each key before its certificate.
# Also prints sa.pub if it has no key at all. If it has another one, the comparison of the shared keys finds that.
wrong_keys() {
  local pair public=/etc/kubernetes/pki/sa.pub
  if [ -f $public ] && ! grep --quiet -- '^-----END ' $public; then echo $public; fi
  for pair in /etc/kubernetes/pki/apiserver{,-kubelet-client}; do
    if [ ! -f "$pair.crt" ] || { [ -f "$pair.key" ] && [ ! "$pair.key" -nt "$pair.crt" ]; }; then continue; fi
    openssl x509 -in "$pair.crt" -noout -pubkey | cmp --silent - <(openssl pkey -in "$pair.key" -pubout) || echo "$pair.key"
  done
}

# Prints the checksum that keepalived's configuration should have. It depends on the interfaces of this machine.
expected_keepalived() {
  local script=/var/lib/hakube/script.sh text
  if [ -e /etc/keepalived/keepalived.conf ] && text=$(bash $script keepalived_configuration); then sha256sum <<<"$text"; fi
}

# Prints the checksums that the scripts of hakube's services should have.
expected_services() {
  local script=/var/lib/hakube/script.sh file name text
  for file in /etc/hakube/*.sh; do
    name=${file##*[/-]}
    if [ -e "$file" ] && text=$(bash $script "${name%.sh}_script"); then sha256sum <<<"$text"; fi
  done
}
