#!/usr/bin/env bash
# For install_packages_test.ts, in new namespaces: makes a throwaway copy of this computer, runs the commands in $1,
# and prints the state of the services.
set -euo pipefail
shopt -s nullglob
PATH=$PATH:/usr/sbin:/sbin
exec 3>&1 >&2

mount -t tmpfs tmpfs /run
mkdir -p /run/lock /run/repository
for directory in etc usr var; do
  mkdir -p /run/layers/$directory/{upper,work}
  mount -t overlay overlay -o "lowerdir=/$directory,upperdir=/run/layers/$directory/upper,workdir=/run/layers/$directory/work" /$directory
done
# An empty database makes apt quick, and hides the computer's own unfinished installations.
for directory in /var/lib/dpkg /var/lib/apt /var/cache/apt /etc/apt; do mount -t tmpfs tmpfs $directory; done
mkdir -p /var/lib/dpkg/{info,updates} /etc/apt/{apt.conf.d,preferences.d}
touch /var/lib/dpkg/status
echo 'deb [trusted=yes] file:/run/repository ./' >/etc/apt/sources.list

# file PATH LINE...
file() {
  mkdir -p "${1%/*}"
  printf '%s\n' "${@:2}" >"$1"
  chmod 755 "$1"
}

# The user's policy refuses only disabled services, for which the action is in parentheses. The computer is in
# runlevel 2, and has a running service.
file /usr/sbin/policy-rc.d '#!/bin/sh' 'case $* in *\(*) exit 101 ;; esac'
rm -f /usr/sbin/runlevel /sbin/runlevel
file /usr/sbin/runlevel '#!/bin/sh' 'echo N 2'
# shellcheck disable=SC2016 # for the init script
init_script=('#!/bin/sh' '### BEGIN INIT INFO' '# Default-Start: 2 3 4 5' '# Default-Stop: 0 1 6' '### END INIT INFO'
  '[ "$1" != status ] || exit 3' 'echo "ran ${0##*/} $1" >>/run/actions')
file /etc/init.d/neighbor "${init_script[@]}"
update-rc.d neighbor defaults

# pack NAME VERSION [FIELD]: packs /run/NAME
pack() {
  file "/run/$1/DEBIAN/control" "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: test' 'Description: test' "${@:3}"
  dpkg-deb -Znone --build "/run/$1" "/run/repository/$1_$2.deb"
  {
    dpkg-deb --field "/run/repository/$1_$2.deb"
    echo "Filename: $1_$2.deb"
    echo "Size: $(stat --format=%s "/run/repository/$1_$2.deb")"
    echo "SHA256: $(sha256sum <"/run/repository/$1_$2.deb" | cut -d ' ' -f 1)"
    echo
  } >>/run/repository/Packages
}

units=/run/greeter/usr/lib/systemd/system
file $units/greeter.service '[Service]' 'ExecStart=/bin/true' '[Install]' 'WantedBy=multi-user.target'
file $units/greeter.socket '[Socket]' 'ListenStream=/run/greeter.sock' '[Install]' 'WantedBy=sockets.target'
file $units/greeter-bus.service '[Service]' 'ExecStart=/bin/true'
file $units/greeter-early.service '[Service]' 'ExecStart=/bin/true'
mkdir $units/sysinit.target.wants
ln --symbolic ../greeter-early.service $units/sysinit.target.wants/
file /run/greeter/usr/share/dbus-1/system-services/org.example.Greeter.service '[D-BUS Service]' 'SystemdService=greeter-bus.service'
file /run/greeter/etc/init.d/greeter "${init_script[@]}"
# The same calls as in packages that debhelper makes. A file simulates a power cut.
# shellcheck disable=SC2016 # for dpkg's shell
file /run/greeter/DEBIAN/postinst '#!/bin/bash -e' \
  'if [ -e /run/interrupt ]; then rm /run/interrupt; kill -KILL $PPID "$(</run/installer)" $$; fi' \
  'for unit in greeter.service greeter.socket; do' \
  '  if deb-systemd-helper --quiet was-enabled $unit; then action=enable; else action=update-state; fi' \
  '  deb-systemd-helper $action $unit || true' \
  'done' \
  'update-rc.d greeter defaults' 'invoke-rc.d greeter start' 'invoke-rc.d neighbor restart'
pack greeter 1
pack greeter 2
pack greeter-client 1 'Depends: greeter (= 2)'

# interrupt COMMAND...: kills the command and dpkg after the package is unpacked
interrupt() {
  touch /run/interrupt
  "$@" &
  echo $! >/run/installer
  if wait $!; then return 1; fi
  # apt-get ends by itself, because dpkg is gone.
  while grep --quiet --no-messages --line-regexp apt-get /proc/[0-9]*/comm; do sleep 0.1; done
}

eval "$1"

exec >&3
# shellcheck disable=SC2016 # dpkg-query's own variable
dpkg-query --show --showformat='${db:Status-Status}\n' greeter
for link in /etc/systemd/system/*/greeter* /etc/rc?.d/S??greeter; do echo "enabled $link"; done
find /etc/systemd/system -name 'greeter*' -lname /dev/null -printf 'masked %f\n' | sort
if [ -e /run/actions ]; then cat /run/actions; fi
