# shellcheck shell=bash
# Reads the rules of ufw or firewalld, for preflight (main.sh) and for ../sessions/state.sh.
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
