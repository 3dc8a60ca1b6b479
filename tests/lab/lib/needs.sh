# shellcheck shell=bash
# What this host needs in addition to what machines need: program and Debian or Ubuntu package, one per
# line

go_minor=27 # the newest release of Kubernetes needs it

audience=tests # or demo

# is_for_tests: whether the mirror gets the parts that only tests use, such as the packages for dnf. A mirror that has
# them keeps them, because the demo and the tests share it.
is_for_tests() { [ "$audience" = tests ] || [ -d "$mirror/rocky" ]; }

programs_to_compile() { printf '%s\n' 'gcc gcc' 'pkg-config pkg-config'; }

programs_to_build() {
  programs_to_compile
  printf '%s\n' 'apt-ftparchive apt-utils' 'curl curl' 'docker-registry docker-registry' 'gpg gpg'
  if is_for_tests; then printf '%s\n' 'bzip2 bzip2' 'createrepo_c createrepo-c' 'make make' 'rpmbuild rpm'; fi
}

programs_to_serve() {
  printf '%s\n' 'curl curl' 'docker-registry docker-registry' 'gpg gpg' 'haproxy haproxy' 'openssl openssl' 'python3 python3'
}

programs_to_proxy() { echo 'tinyproxy tinyproxy-bin'; }
programs_to_mirrors() { echo 'gpg gpg'; }

# missing_packages PURPOSE: prints what is missing from programs_to_PURPOSE, one per line
missing_packages() {
  local program package
  while read -r program package; do
    command -v "$program" >/dev/null || echo "$package"
  done < <("programs_to_$1")
  case $1 in compile | build) missing_headers ;; esac
  if [ "$1" = build ] && ! python3 -c 'import pip' 2>/dev/null; then echo python3-pip; fi
}

# missing_headers: runc and flannel need C libraries
missing_headers() {
  [ -e /usr/include/stdio.h ] || echo libc6-dev
  { command -v pkg-config >/dev/null && pkg-config --exists libseccomp; } || echo libseccomp-dev
}

# require PURPOSE: exits if packages are missing
require() {
  local missing
  missing=$(missing_packages "$1" | sort --unique | paste -sd ' ')
  [ -z "$missing" ] || die "\`$1\` needs more packages: apt-get install $missing"
}

# require_go: exits unless Go is installed in a recent enough version
require_go() {
  local version
  command -v go >/dev/null || die "\`build\` needs Go 1.$go_minor or newer, but go is not on the PATH: https://go.dev/dl"
  version=$(go env GOVERSION)
  [[ $version =~ ^go1\.([0-9]+) && ${BASH_REMATCH[1]} -ge $go_minor ]] ||
    die "\`build\` needs Go 1.$go_minor or newer, but this is $version: https://go.dev/dl"
}

require_module_proxy() {
  # Run in /, because a go.mod in the current directory would have an effect. Go never caches a list of
  # versions, so this request always reaches the proxy.
  (cd / && timeout 20 go list -m -versions github.com/google/go-containerregistry >/dev/null 2>&1) ||
    die "Go's module proxy ($(go env GOPROXY)) does not answer; set GOPROXY to use another one"
}

# print_packages [machines | demo]: prints the packages that are missing on this host, one per line. With
# `machines`, only those for machines with internet access. With `demo`, only those for `build --demo`.
print_packages() {
  local program package
  if [ "${1:-}" = demo ]; then audience=demo; fi
  {
    if [ "${1:-}" = machines ]; then
      uplink=yes
    else
      missing_packages build
      missing_packages serve
    fi
    while read -r program package; do
      command -v "$program" >/dev/null || echo "$package"
    done < <(programs)
  } | sort --unique
}
