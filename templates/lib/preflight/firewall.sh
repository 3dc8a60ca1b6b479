# shellcheck shell=bash
# Part of preflight: the rules of ufw or firewalld. See main.sh.
#
# A rule has five words: `in` or `forward`, protocol, ports (as 2379:2380), source and destination. The last four can
# be `any`. The source `interface` means everybody who connects through the interface with the private address.

# Finds the active firewall, and prints the connections that it accepts.
accepted() { # PRIVATE-IP
  local interface='' rules=() zones source=interface
  active_firewall=''
  read -r _ interface _ < <(ip -oneline address show to "$1" 2>/dev/null)
  if zones=$(firewall-cmd --list-all-zones 2>/dev/null); then
    active_firewall=firewalld
    zone=$(awk -v interface="$interface" '
      /^[^ \t]/ { zone = $1 }
      $1 == "interfaces:" { for (i = 2; i <= NF; i++) if ($i == interface) print zone }' <<<"$zones")
    # The default zone also applies to the interfaces of pods.
    if [ -z "$zone" ]; then zone=$(sed -n 's/^DefaultZone=//p' /etc/firewalld/firewalld.conf) source=any; fi
    mapfile -t rules < <(accepted_by_firewalld <<<"$zones")
  elif command -v ufw >/dev/null && grep --quiet --line-regexp 'ENABLED=yes' /etc/ufw/ufw.conf 2>/dev/null; then
    active_firewall=ufw
    mapfile -t rules < <(accepted_by_ufw "$interface")
  fi
  printf '{"accepted":true'
  text firewall "$active_firewall"
  max_items=2000 list rules "${rules[@]}"
  printf '}\n'
}

accepted_by_ufw() { # INTERFACE
  sed -n 's/^DEFAULT_INPUT_POLICY="ACCEPT"/in any any any any/p; s/^DEFAULT_FORWARD_POLICY="ACCEPT"/forward any any any any/p' /etc/default/ufw
  awk -v interface="$1" '
    /^### tuple ### (route:)?allow/ && $8 == "any" {
      direction = /comment=/ ? $(NF - 1) : $NF
      if (direction == "in_" interface && $9 ~ "^(0.0.0.0|::)/0$") $9 = "interface"
      else if (direction != "in" && direction != "in_" interface) next
      print ($4 ~ /^route/ ? "forward" : "in"), $5, $6, $9, $7
    }' /etc/ufw/user.rules /etc/ufw/user6.rules
}

accepted_by_firewalld() { # reads the list of all zones
  awk -v zone="$zone" -v source="$source" '
    function accept(protocol, ports, from, to) { sub("-", ":", ports); print "in", protocol, ports, from, to }
    function accept_all(from) { accept("any", "any", from, "any"); print "forward any any", from, "any" }
    function accept_service(file,   line, part, i, ports, protocol, found) {
      while ((getline line <file) > 0) {
        found = 1
        if (line !~ /<port /) continue
        split(line, part, "\"")
        for (i = 1; i in part; i += 2) {
          if (part[i] ~ /protocol=$/) protocol = part[i + 1]
          if (part[i] ~ /port=$/) ports = part[i + 1]
        }
        accept(protocol, ports, source, "any")
      }
      return found
    }
    # What kube-proxy redirects to pods is always accepted.
    BEGIN { print "forward tcp any any any" }
    /^[^ \t]/ { is_own = $1 == zone }
    $1 == "target:" { accepts_all = $2 == "ACCEPT"; if (accepts_all && is_own) accept_all(source) }
    $1 == "sources:" && accepts_all { for (i = 2; i <= NF; i++) accept_all($i) }
    !is_own { next }
    $1 == "ports:" { for (i = 2; i <= NF; i++) { split($i, port, "/"); accept(port[2], port[1], source, "any") } }
    $1 == "services:" {
      for (i = 2; i <= NF; i++) {
        name = "/firewalld/services/" $i ".xml"
        if (!accept_service("/etc" name)) accept_service("/usr/lib" name)
      }
    }
    $1 == "rule" && $NF == "accept" && !/NOT|limit|service|icmp|source-port/ {
      gsub(/"/, "")
      protocol = ports = to = "any"; from = source
      for (i = 2; i < NF; i++) {
        split($i, pair, "=")
        if (pair[1] == "address") { if ($(i - 1) == "source") from = pair[2]; else to = pair[2] }
        if (pair[1] == "port" && pair[2]) ports = pair[2]
        if (pair[1] ~ /^(protocol|value)$/ && pair[2]) protocol = pair[2]
      }
      accept(protocol, ports, from, to)
    }'
}

# Prints the commands that add these rules. With `add`, also runs them.
firewall() { # show|add RULE…
  local action=$1 command commands=() error=''
  shift
  while [ $# -ge 5 ]; do
    command=$("${active_firewall}_command" "$@")
    shift 5
    if [ "$action" = add ] && ! error=$(add_rule "$command" 2>&1); then break; fi
    commands+=("$command") error=''
  done
  printf '{"firewall":true'
  list commands "${commands[@]}"
  text error "$error"
  printf '}\n'
}

ufw_command() { # RULE
  local command='ufw allow'
  if [ "$1" = forward ]; then command='ufw route allow'; fi
  # Versions before 0.36.2 do not know VRRP. There, the rule accepts everything from the other master.
  if [ "$2" != any ] && ufw --dry-run allow proto "$2" from any &>/dev/null; then command+=" proto $2"; fi
  command+=" from $4 to $5"
  if [ "$3" != any ]; then command+=" port $3"; fi
  echo "$command"
}

firewalld_command() { # RULE
  local rule='rule family=ipv4'
  if [[ $4$5 == *:* ]]; then rule='rule family=ipv6'; elif [ "$4$5" = anyany ]; then rule=rule; fi
  # Zones of sources also apply to forwarded connections. The zone `trusted` accepts everything.
  if [ "$2" = any ]; then echo "firewall-cmd --zone=trusted --add-source=$4" && return; fi
  if [ "$4" != any ]; then rule+=" source address=$4"; fi
  if [ "$3" = any ]; then rule+=" protocol value=$2"; else rule+=" port port=${3/:/-} protocol=$2"; fi
  echo "firewall-cmd --zone=$zone --add-rich-rule='$rule accept'"
}

# The commands that remove hakube's rules. `hakube reset` runs them too.
readonly added_rules=/var/lib/hakube/firewall

# Adds a rule for now and for the next boot.
add_rule() { # COMMAND
  local command=$1 undo
  mkdir --parents "${added_rules%/*}"
  for command in "$1" "${1/#firewall-cmd/firewall-cmd --permanent}"; do
    undo=${command/ allow / delete allow }
    echo "${undo/ --add-/ --remove-}" >>$added_rules
    eval "$command" </dev/null || return
    if [ "$active_firewall" = ufw ]; then break; fi
  done
}

# Removes hakube's rules for machines that have left the cluster.
forget() { # all PRIVATE-IPs of the cluster
  local undo kept=() source='(from |source address=)([0-9a-f.:]+) '
  if [ -e $added_rules ]; then
    while read -r undo; do
      if [[ $undo =~ $source && " $* " != *" ${BASH_REMATCH[2]} "* ]]; then
        eval "$undo" </dev/null &>/dev/null
      else kept+=("$undo"); fi
    done <$added_rules
    printf '%s\n' "${kept[@]}" >$added_rules
  fi
  printf '{"forget":true}\n'
}
