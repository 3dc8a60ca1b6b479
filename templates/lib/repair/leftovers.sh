# shellcheck shell=bash disable=SC2154 # the values come from the node's script
# Part of the step host: removes what an earlier definition has installed, and this one no longer has. That can be
# a proxy, CAs, mirrors, a pack, a load balancer, direct routes, snapshots, autoscaling, or the key host.

# Prints the files that hakube may have written, and that this script does not list.
leftovers() {
  local file listed
  listed=$'\n'$(listed_paths)$'\n'
  for file in /etc/apt/apt.conf.d/80hakube /etc/apt/auth.conf.d/hakube-*.conf /etc/hakube/mirrors/*.crt \
    "$trusted_cas"/hakube-*.crt /etc/systemd/system/containerd.service.d/20-hakube-proxy.conf \
    /etc/containerd/certs.d/*/hosts.toml /etc/hakube/{api-proxy.cfg,pack/ca.pem,s3.curl,s3-ca.crt,autoscaling.yaml} \
    /etc/containerd/conf.d/hakube-login-*.toml "${hakube_services[@]/#//etc/systemd/system/}"; do
    if [ ! -f "$file" ] || [[ $listed == *$'\n'"$file"$'\n'* ]]; then continue; fi
    if [[ $file != */hosts.toml ]] || is_from_hakube "$file"; then echo "$file"; fi
  done
  if [[ $listed != *"$kubelet_logins"* ]] && has_own_kubelet_logins; then echo "$kubelet_logins"; fi
  for file in /var/lib/hakube/hooks/{pre,post}install; do
    if [ -f "$file" ] && [[ ${own_hooks[*]} != *"${file##*/}_hook"* ]]; then echo "$file"; fi
  done
  # Also if the list is missing, because the run that has changed the machine did not finish.
  if [[ $listed != *"$host_list"* ]] && [ -n "$(saved_paths "$originals")" ]; then echo "$host_list"; fi
  if is_master && [ "$load_balancer" = keepalived ]; then return 0; fi
  if is_from_hakube /etc/keepalived/keepalived.conf; then echo /etc/keepalived/keepalived.conf; fi
}

listed_paths() {
  local list
  for list in "${file_lists[@]}"; do "$list" print_file_path; done
  for list in "${secret_lists[@]}"; do "$list" print_secret_path; done
}

is_from_hakube() { grep --quiet --no-messages --line-regexp '# Written by hakube.' "$1"; } # FILE

remove_leftovers() {
  local files unit
  files=$(leftovers)
  if [ -z "$files" ]; then return 0; fi
  if [[ $files == */host.list* ]]; then apply_host_settings; fi
  for unit in "${hakube_services[@]}"; do
    if [[ $files == */"$unit"* ]]; then remove_service "$unit"; fi
  done
  xargs --delimiter='\n' rm -f <<<"$files"
  if [[ $files == */hakube-mirror* ]]; then rm -rf /var/lib/hakube-mirror; fi
  if [[ $files == */pack/* ]]; then rm -r /etc/hakube/pack; fi
  # keepalived would keep the virtual IP that is already in its memory.
  if [[ $files == */keepalived/* ]]; then systemctl disable --quiet --now keepalived; fi
  if [[ $files == *"$trusted_cas"/* ]]; then update_trusted_cas --fresh; fi
  systemctl daemon-reload
  # containerd reads the proxy, conf.d and the system's CAs only when it starts. Containers keep running.
  if [[ $files == */containerd.service* || $files == */hakube-login-* || $files == *"$trusted_cas"/* ]] &&
    systemctl is-active --quiet containerd; then
    systemctl restart containerd
  fi
}

# remove_service UNIT: also removes its script, and the service that a timer starts
remove_service() {
  local name=${1%.*}
  systemctl disable --quiet --now "$1"
  rm -f "/etc/hakube/${name#hakube-}.sh" "/etc/systemd/system/$name".{service,timer}
}
