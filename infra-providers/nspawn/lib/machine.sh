# shellcheck shell=bash
# Starting, stopping and reaching a machine

# machine_names: prints the names of all machines that have a disk, sorted
machine_names() { [ ! -d "$machines" ] || find "$machines" -mindepth 2 -maxdepth 2 -name ip -printf '%h\n' | sed 's#.*/##' | sort --version-sort; }
address_of() { cat "$machines/$1/ip"; }
has_disk() { [ -f "$machines/$1/ip" ]; }
assert_machine() { has_disk "$1" || die "there is no machine $1. These exist: $(machine_names | xargs)"; }

# leader NAME: prints the process ID of the machine's init. Its parent is nspawn, and that one's parent is
# run-machine.
leader() {
  local id level
  is_alive "$1" || return 1
  id=$(process_id "$1")
  for level in nspawn init; do
    read -r id _ <"/proc/$id/task/$id/children" 2>/dev/null || true
    [ -n "$id" ] || { say "$1 has no process $level" && return 1; }
  done
  echo "$id"
}

# boot NAME: starts the machine, unless it is running
boot() {
  local machine=$machines/$1 options servers
  is_alive "$1" && return
  servers=$(name_servers)
  add_cgroups "$1"
  options=(--quiet --machine="$1" --register=no --keep-unit --boot --console=pipe --resolv-conf=off --timezone=off
    # The machine uses the clock of the host.
    --capability=all --drop-capability=CAP_SYS_TIME
    --network-bridge=hkbr0
    # Containers' disks are overlays too, and an overlay cannot be on top of another one.
    --bind="$machine/var:/var"
    # The kubelet reads kernel messages to find processes that were killed because of memory.
    --bind=/dev/kmsg
    # Read by machine-start in base-files.
    --setenv=HAKUBE_ADDRESS="$(address_of "$1")/24" --setenv=HAKUBE_GATEWAY="$(route_out)" --setenv=HAKUBE_NAME_SERVERS="$servers")
  if [ -d "/lib/modules/$(uname -r)" ]; then options+=(--bind-ro=/lib/modules); fi
  # kubeadm's preflight checks read the kernel configuration.
  if [ -f "$kernel_config" ]; then options+=(--bind-ro="$kernel_config"); fi
  launch "$1" unshare --mount "$here/lib/run-machine" "$run/$1.cgroups" "$namespace" \
    "lowerdir=$base,upperdir=$machine/upper,workdir=$machine/work" "$machine/root" "${options[@]}"
}

route_out() { if [ "$uplink" = yes ]; then echo "$host_address"; else echo "$gateway"; fi; }

# await_ssh NAME
await_ssh() {
  await 600 answers_or_died "$1" || die "$1 did not answer on port 22 within a minute: see $run/$1.log"
  is_alive "$1" || die "$1 did not boot: $(tail -n 3 "$run/$1.log")"
}
answers_or_died() { ! is_alive "$1" || speaks_ssh "$(address_of "$1")"; }
speaks_ssh() {
  # shellcheck disable=SC2016 # the inner shell's variables
  in_net timeout 2 bash -c 'exec 3<>"/dev/tcp/$1/22" && read -r banner <&3 && [[ $banner == SSH-* ]]' - "$1" 2>/dev/null
}

# power_off NAME: like pulling the power plug
power_off() {
  local init processes
  if init=$(leader "$1" 2>/dev/null); then
    # The kernel ends the other processes only after the first has exited. Until then, they would answer over SSH.
    mapfile -t processes < <(with_descendants "$init")
    kill -s KILL "${processes[@]}" 2>/dev/null || true
    # nspawn notices, cleans up and exits, and then run-machine exits too.
    await 100 has_exited "$1" || true
  fi
  end_process "$1"
  remove_cgroups "$1"
}
has_exited() { thaw "$1" && is_gone "$1"; }

# with_descendants PID: prints this process and all below it, one per line
with_descendants() {
  local child children=()
  echo "$1"
  read -r -a children 2>/dev/null <"/proc/$1/task/$1/children" || true
  for child in "${children[@]}"; do with_descendants "$child"; done
}
