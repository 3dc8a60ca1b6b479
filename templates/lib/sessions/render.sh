# shellcheck shell=bash
# Renders charts and kustomizations for `hakube addons images`. hakube starts this as root on any machine, as the
# command of an SSH session. It needs no cluster and no network, and it leaves nothing behind.
#
# The protocol on standard input and output, one message per line:
#   node       {"hakube":"render","protocol":1}
#   installer  architecture
#              unpack LENGTH         followed by a tar archive, with Helm's own archive or with a directory
#              chart DIRECTORY       its file "arguments" has those for `helm template`, one in each line
#              kustomize DIRECTORY   the same for `kubectl kustomize`
#   node       {"code":EXIT-CODE,"output":"BASE64","errors":"BASE64"}
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C

architecture() { uname --machine | sed 's/x86_64/amd64/; s/aarch64/arm64/'; }

unpack() { head --bytes="$1" >archive && tar --extract --no-same-owner --file=archive; } # LENGTH

chart() { # DIRECTORY
  [ -x helm ] || tar --extract --gzip --no-same-owner --strip-components=1 --file=helm.tar.gz --wildcards '*/helm' || return
  run_confined "$1" /run/helm template
}

kustomize() { # DIRECTORY
  if ! command -v kubectl >/dev/null; then
    echo 'this machine has no kubectl, which a kustomization needs: name another one with --host' >&2
    return 1
  fi
  run_confined "$1" "$(command -v kubectl)" kustomize
}

# The definition can name a mirror with any program. So it runs without a network, as a user who owns nothing else.
run_confined() { # DIRECTORY PROGRAM COMMAND
  local arguments
  mapfile -t arguments <"$1/arguments"
  (cd "$1" && exec timeout --signal=KILL 120 unshare --net --pid --fork --kill-child \
    setpriv --reuid=65533 --regid=65533 --clear-groups --no-new-privs \
    env --ignore-environment HOME=/nonexistent "$2" "$3" "${arguments[@]}") </dev/null
}

# Only this session sees the mount, and it is in memory, because values can be secret.
serve() {
  local request word code
  umask 022
  mount --types=ramfs --options=mode=0755 hakube /run && cd /run || exit
  printf '{"hakube":"render","protocol":1}\n'
  while read -r -t 1800 request word; do
    [[ $request =~ ^(architecture|unpack|chart|kustomize)$ ]] || exit 2
    "$request" "$word" >output 2>errors
    code=$?
    printf '{"code":%d,"output":"%s","errors":"%s"}\n' "$code" "$(base64 --wrap=0 output)" "$(without_objects <errors | base64 --wrap=0)"
  done
}

exec unshare --mount /bin/bash -uc "$(declare -f); serve"
