# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# A change can block new logins, while the open connection keeps working. So hakube has to confirm it through a new one.

readonly way_in=$bundle/way-in
readonly login_settings=(/etc/ssh/sshd_config{,.d} /etc/sudoers{,.d} /etc/pam.d /etc/security /etc/hosts.{allow,deny}
  /etc/ufw /etc/iptables /etc/nftables.conf /etc/firewalld)

# For each request, hakube logs in again and deletes the file as root. Three failed logins do not alarm fail2ban.
login_is_confirmed() {
  local seconds='' request=$RANDOM$RANDOM
  if [ -e "$bundle/run.json" ]; then seconds=$(decision loginSeconds); fi
  # Without it, a person has called the step by hand.
  if [ -z "$seconds" ]; then return 0; fi
  touch "$bundle/login-$request" || return 1
  for _ in 1 2 3; do
    printf '\036{"event":"fact","name":"loginRequest","value":"%s"}\n' "$request"
    if wait_for "$seconds" 'a new login of hakube' test ! -e "$bundle/login-$request"; then return 0; fi
  done
  echo 'hakube could not log in again and become root; if only your own connection broke, run the same command again' >&2
  return 1
}

# A hook or a service can change these without a trace in the definition.
save_way_in() {
  local path program
  rm -rf "$way_in"
  mkdir -p "$way_in"
  for path in "${login_settings[@]}"; do
    if [ -e "$path" ]; then cp --archive --parents "$path" "$way_in"; fi
  done
  for program in iptables ip6tables; do
    $program-save --table=filter >"$way_in/$program" 2>/dev/null || rm "$way_in/$program"
  done
  site_tables | sed 's/^/list /' | xargs --no-run-if-empty --max-lines=1 nft >"$way_in/nft" || true
}

# If one command fails, the others still have to run.
restore_login_settings() {
  local path
  for path in "${login_settings[@]}"; do
    if [ ! -e "$way_in$path" ] || diff --recursive --brief --no-dereference "$way_in$path" "$path" >&2; then continue; fi
    cp --archive --no-target-directory "$way_in$path" "$path.hakube-new" && rm -rf "$path" && mv "$path.hakube-new" "$path"
  done
  systemctl reset-failed "$(sshd_unit)" || true
  systemctl restart "$(sshd_unit)" || true
}

restore_firewall() {
  local program
  for program in iptables ip6tables; do
    if [ -e "$way_in/$program" ]; then $program-restore <"$way_in/$program" || true; fi
  done
  if command -v nft >/dev/null; then site_tables | sed 's/^/delete /' | cat - "$way_in/nft" | nft --file - || true; fi
  if systemctl is-active --quiet firewalld; then firewall-cmd --reload || true; fi
}

# Prints the tables of nftables, without those of iptables and those that a running program keeps up to date.
site_tables() {
  nft list tables 2>/dev/null |
    grep --invert-match --extended-regexp ' ip6? (filter|nat|mangle|raw)$|kube|flannel|calico|cilium|cni|firewalld' || true
}

sshd_unit() { if [ "$package_manager" = apt ]; then echo ssh; else echo sshd; fi; }
