# shellcheck shell=bash
# Part of preflight: reports the machine's properties. See main.sh.

facts() { # PROTOCOL/PORT…
  printf '{"facts":true'
  identity
  system
  resources
  clock_service
  addresses
  name_servers
  listeners "$@"
  cluster
  others
  printf '}\n'
}

# Prints the first line of a file, or nothing. This file avoids $() because each one is a process, and up
# to a hundred nodes may share a small machine.
first_line() { # KEY FILE
  local line=''
  if [ -r "$2" ]; then read -r line 2>/dev/null <"$2" || true; fi
  text "$1" "$line"
}

identity() {
  first_line hostname /proc/sys/kernel/hostname
  first_line machineId /etc/machine-id
  first_line productUuid /sys/class/dmi/id/product_uuid
}

system() {
  local ID='' VERSION_ID='' VERSION_CODENAME='' file command module missing=() manager=apt package_commands
  for file in /usr/lib/os-release /etc/os-release; do
    # shellcheck source=/dev/null # says which distribution this is, and which release of it
    if [ -r $file ]; then . $file; fi
  done
  text osId "$ID"
  text osVersion "$VERSION_ID"
  text osCodename "$VERSION_CODENAME"
  if uses_dnf; then manager=dnf; fi
  text packageManager $manager
  architecture
  first_line kernel /proc/sys/kernel/osrelease
  yes_no container [ -e /run/systemd/container ]
  yes_no systemd [ -d /run/systemd/system ]
  # Only cgroup v2 has this file.
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then number cgroup 2; else number cgroup 1; fi
  first_line cgroupControllers /sys/fs/cgroup/cgroup.controllers
  first_line apparmorRestriction /proc/sys/kernel/apparmor_restrict_unprivileged_unconfined
  yes_no runcHasProfile grep '^runc ' /sys/kernel/security/apparmor/profiles
  noexec /var/lib/dpkg /usr/local/bin /opt/cni/bin # dpkg's scripts, etcd, and the plugins of the pod network
  # Commands that the boot script needs but does not install.
  if [ $manager = apt ]; then package_commands=(apt-get dpkg); else package_commands=(curl dnf gpg rpm); fi
  for command in "${package_commands[@]}" awk flock gzip lslocks modprobe mount mountpoint nsenter perl sed sha256sum \
    sysctl systemctl systemd-run tar umount useradd; do
    command -v "$command" >/dev/null || missing+=("$command")
  done
  # With dnf, some modules of Perl are separate packages.
  if [[ $manager = dnf && " ${missing[*]} " != *' perl '* ]] && ! perl -MFcntl -MIO::Socket::IP -e 1 2>/dev/null; then
    missing+=(perl)
  fi
  list missingCommands "${missing[@]}"
  missing=()
  for module in overlay br_netfilter vxlan wireguard nft_queue; do
    module_is_available $module || missing+=("$module")
  done
  list missingModules "${missing[@]}"
}

uses_dnf() { ! command -v apt-get >/dev/null && command -v dnf >/dev/null; }

architecture() {
  case $(dpkg --print-architecture 2>/dev/null || uname --machine) in
    amd64 | x86_64) text architecture amd64 ;;
    arm64 | aarch64) text architecture arm64 ;;
    *) text architecture "$(uname --machine)" ;;
  esac
}

# Succeeds if the module is built in, loaded, or available on disk.
module_is_available() { # MODULE
  [ -d "/sys/module/$1" ] || modprobe --dry-run --quiet "$1" 2>/dev/null
}

# Prints the mount points of those file systems with these directories that are mounted with noexec.
noexec() { # DIRECTORY…
  local path mount options point point_options found=()
  for path; do
    point='' point_options=''
    while read -r _ mount _ options _; do
      if [[ $path/ == "${mount%/}"/* && ${#mount} -ge ${#point} ]]; then point=$mount point_options=$options; fi
    done </proc/self/mounts
    if [[ ,$point_options, == *,noexec,* ]]; then found+=("$point"); fi
  done
  list noexec "${found[@]}"
}

resources() {
  local key value _ used=0 size memory='' available=''
  number cpus "$(nproc)"
  while read -r key value _; do
    case $key in
      MemTotal:) memory=$value ;;
      MemAvailable:) available=$value ;;
    esac
  done </proc/meminfo
  number memoryKB "$memory"
  number availableKB "$available"
  value=0
  while read -r _ _ size key _; do
    if [[ $size =~ ^[0-9]+$ ]]; then value=$((value + size)) used=$((used + key)); fi
  done </proc/swaps
  number swapKB "$value"
  number swapUsedKB "$used"
  disks /var/lib/etcd /var/lib/containerd /var/lib/kubelet
}

# Finds the directory, or the existing_directory one in which it will be created.
existing_directory() { # VARIABLE DIRECTORY
  local candidate=$2
  until [ -d "$candidate" ]; do candidate=${candidate%/*} candidate=${candidate:-/}; done
  printf -v "$1" %s "$candidate"
}

disks() { # DIRECTORY…
  local comma='' path directory directories=() size available
  for path; do existing_directory directory "$path" && directories+=("$directory"); done
  printf ',"disks":['
  while read -r _ size _ available _; do
    if [[ ! $size =~ ^[0-9]+$ ]]; then continue; fi # the header line
    printf '%s{"path":"%s"' "$comma" "${1:-}"
    number sizeKB "$size"
    number availableKB "$available"
    printf '}'
    comma=,
    shift
  done < <(df -P -k "${directories[@]}" 2>/dev/null)
  printf ']'
}

clock_service() {
  local line ntp='' synchronised=''
  while read -r line; do
    case $line in
      NTP=*) ntp=${line#*=} ;;
      NTPSynchronized=*) synchronised=${line#*=} ;;
    esac
  done < <(timeout 5 timedatectl show --property=NTP --property=NTPSynchronized 2>/dev/null)
  text ntp "$ntp"
  text ntpSynchronized "$synchronised"
}

addresses() {
  local comma='' interface address link count=0
  local -A macs=()
  while read -r _ interface link; do
    if [[ $link =~ link/ether\ ([0-9a-f:]+) ]]; then macs[${interface%[@:]*}]=${BASH_REMATCH[1]}; fi
  done < <(ip -oneline link show 2>/dev/null)
  printf ',"addresses":['
  while read -r _ interface _ address _; do
    if [ $((count += 1)) -gt 100 ]; then break; fi
    printf '%s{"interface":' "$comma" && quoted "$interface"
    text address "${address%/*}"
    number prefix "${address##*/}"
    text mac "${macs[$interface]:-}"
    printf '}'
    comma=,
  done < <(ip -oneline -4 address show 2>/dev/null; ip -oneline -6 address show scope global 2>/dev/null)
  printf ']'
}

listeners() { # PROTOCOL/PORT…
  local comma='' protocol socket users process wanted=" $* "
  printf ',"listeners":['
  while read -r protocol _ _ _ socket _ users; do
    [[ $wanted == *" $protocol/${socket##*:} "* ]] || continue
    process=''
    if [[ $users =~ \(\(\"([^\"]*)\",pid=([0-9]+) ]]; then
      process=${BASH_REMATCH[1]}
      # The node may also use haproxy for other purposes.
      if [ "$process" = haproxy ] && grep --quiet /hakube-api-proxy.service "/proc/${BASH_REMATCH[2]}/cgroup"; then
        process=hakube-api-proxy
      fi
    fi
    printf '%s{"port":' "$comma" && quoted "$protocol/${socket##*:}"
    text address "${socket%:*}"
    text process "$process"
    printf '}'
    comma=,
  done < <(ss --no-header --listening --tcp --udp --numeric --processes 2>/dev/null)
  printf ']'
}

# Prints the name servers that pods get. kubeadm chooses the same file for the kubelet.
name_servers() {
  local file=/etc/resolv.conf key value servers=()
  if systemctl is-active --quiet systemd-resolved 2>/dev/null; then file=/run/systemd/resolve/resolv.conf; fi
  if [ -r $file ]; then
    while read -r key value _; do
      if [ "$key" = nameserver ]; then servers+=("$value"); fi
    done <$file
  fi
  list nameServers "${servers[@]}"
}

# What is here from a cluster, this one or another.
cluster() {
  local sha256='' journal=/var/lib/hakube/journal.jsonl id='' version='' ca=/etc/kubernetes/pki/ca.crt
  # The first certificate belongs to the CA that signs.
  if [ -f $ca ]; then read -r sha256 _ < <(sed '/-END CERTIFICATE-/q' $ca | sha256sum); fi
  text caSha256 "$sha256"
  yes_no joined [ -e /etc/kubernetes/kubelet.conf ]
  yes_no etcdData [ -d /var/lib/etcd/member ]
  yes_no journal [ -f $journal ]
  if [ -f $journal ]; then id=$(sed -n 's/.*"name":"etcdClusterId","value":"\([0-9]*\)".*/\1/p' $journal | tail -n 1); fi
  text etcdClusterId "$id"
  if [ -x /usr/local/bin/etcd ]; then version=$(/usr/local/bin/etcd --version | sed -n 's/^etcd Version: //p'); fi
  text etcdVersion "$version"
}

# What else is installed here or running now.
others() {
  local package version found=() units states active=() index files line=''
  while read -r _ package version _; do found+=("$package $version"); done < <(relevant_packages)
  list packages "${found[@]}"
  read -r line < <(apt-get --print-uris update 2>&1 >/dev/null | grep '^E: ')
  text aptError "${line#E: }"
  units=(k3s k3s-agent rke2-server rke2-agent k0scontroller k0sworker snap.microk8s.daemon-kubelite docker crio)
  mapfile -t states < <(systemctl is-active "${units[@]}" 2>/dev/null)
  for index in "${!states[@]}"; do
    if [ "${states[$index]}" = active ]; then active+=("${units[$index]}"); fi
  done
  list activeUnits "${active[@]}"
  shopt -s nullglob
  files=(/etc/cni/net.d/*.conf /etc/cni/net.d/*.conflist /etc/cni/net.d/*.json)
  list cniFiles "${files[@]##*/}"
  files=(/var/lib/dpkg/updates/*)
  shopt -u nullglob
  yes_no dpkgInterrupted [ ${#files[@]} -gt 0 ]
  yes_no aptBusy apt_is_busy
}

# Those of Kubernetes, other container runtimes, and all that provide containerd or runc: containerd.io cannot be
# installed next to them.
relevant_packages() {
  if uses_dnf; then
    relevant_rpms
    return
  fi
  # shellcheck disable=SC2016 # dpkg-query's own variables
  dpkg-query --show --showformat='${db:Status-Status} ${Package} ${Version} ${Provides}\n' 2>/dev/null |
    grep --extended-regexp '^installed ((kubeadm|kubelet|kubectl|docker\.io|docker-ce|cri-o) |(.* )?(containerd|runc)(,| |$))'
}

absent() { # PACKAGE…
  local package installed missing=()
  if uses_dnf; then
    installed=$(rpm --query --queryformat='installed %{NAME}\n' "$@" 2>/dev/null)
  else
    # shellcheck disable=SC2016 # dpkg-query's own variables
    installed=$(dpkg-query --show --showformat='${db:Status-Status} ${Package}\n' "$@" 2>/dev/null)
  fi
  for package; do
    [[ $'\n'$installed$'\n' == *$'\n'"installed $package"$'\n'* ]] || missing+=("$package")
  done
  printf '{"absent":true' && list packages "${missing[@]}" && printf '}\n'
}

relevant_rpms() {
  local format='installed %{NAME} %{VERSION}-%{RELEASE}\n'
  {
    rpm --query --queryformat="$format" kubeadm kubelet kubectl docker-ce cri-o
    rpm --query --queryformat="$format" --whatprovides containerd runc
  } 2>/dev/null | grep '^installed ' | sort --unique
}

apt_is_busy() { lslocks --noheadings --output=PATH | grep --extended-regexp '^/var/lib/(apt/lists|dpkg)/lock'; }

