# shellcheck shell=bash disable=SC2154 # firewall.sh finds the firewall and its zone
# Part of preflight: adds rules to ufw or firewalld, and removes them. firewall.sh has the form of a rule.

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
