#!/usr/bin/env bash
# Installs packages of Debian or Ubuntu for their programs only. No service starts, stops or restarts, and no new
# service is enabled. Run it as root.
#
#   install_packages.sh [APT-OPTION...] PACKAGE...
#
# New services are disabled before dpkg unpacks them. So they also stay off if this program is interrupted, and
# another apt finishes the installation. To use one later: systemctl unmask UNIT && systemctl enable --now UNIT
set -euo pipefail
shopt -s nullglob
PATH=$PATH:/usr/sbin:/sbin

# preset SCOPE: the file that keeps packages from enabling units. It exists until an installation has finished.
preset() { echo "/etc/systemd/$1-preset/00-hakube.preset"; }

# disable_services DEB: prepares the computer for a package that it does not have yet
disable_services() {
  local package state path
  package=$(dpkg-deb --field "$1" Package)
  # shellcheck disable=SC2016 # dpkg-query's own variable
  state=$(dpkg-query --show --showformat='${db:Status-Status}\n' "$package" 2>/dev/null) || true
  # An upgraded dependency keeps the user's settings.
  if grep --quiet --extended-regexp '^(installed|triggers-)' <<<"$state"; then return; fi
  while read -r path; do
    case $path in
      */) ;;
      */lib/systemd/system/*.wants/* | */lib/systemd/system/*.requires/*) mask "${path##*/}" ;;
      */lib/systemd/system/*/* | */lib/systemd/user/*/*) ;;
      */lib/systemd/system/*) disable_unit system "${path##*/}" ;;
      */lib/systemd/user/*) disable_unit user "${path##*/}" ;;
      ./etc/init.d/*) if [ ! -e "${path#.}" ] || [ "$state" = config-files ]; then disable_script "${path##*/}"; fi ;;
      ./usr/share/dbus-1/system-services/*)
        mask "$(dpkg-deb --fsys-tarfile "$1" | tar --extract --to-stdout "$path" | sed -n 's/^SystemdService=//p')"
        ;;
      ./usr/sbin/sshd) mask_ssh_generator ;;
    esac
  done < <(dpkg-deb --fsys-tarfile "$1" | tar --list)
}

disable_unit() { # SCOPE UNIT
  mkdir -p "/etc/systemd/$1-preset"
  echo "disable $2" >>"$(preset "$1")"
}

# update-rc.d keeps the links that it finds, and K means disabled.
disable_script() { # NAME
  local level
  for level in S 2 3 4 5; do
    mkdir -p "/etc/rc$level.d"
    rm -f "/etc/rc$level.d/"[SK][0-9][0-9]"$1"
    ln --symbolic "../init.d/$1" "/etc/rc$level.d/K01$1"
  done
}

# mask UNIT: for units that start without being enabled, by D-Bus or by a link in the package
mask() {
  # If systemd is new itself, the computer does not boot with it, and its own units must stay intact.
  if [ -z "$1" ] || ! command -v systemd-escape >/dev/null; then return; fi
  if [ -e "/lib/systemd/system/$1" ] || [ -e "/etc/systemd/system/$1" ]; then return; fi
  ln --symbolic --force /dev/null "/etc/systemd/system/$1"
  echo "masked $1"
}

# Since version 256, systemd opens sockets for sshd at boot as soon as that program exists.
mask_ssh_generator() {
  local link=/etc/systemd/system-generators/systemd-ssh-generator
  if [ ! -e "/usr/lib/${link#/etc/}" ] || [ -e "$link" ]; then return; fi
  mkdir -p "${link%/*}"
  ln --symbolic /dev/null "$link"
  echo "masked $link"
}

# Removes the links of packages that ignore presets, or that were enabled before the user removed them.
remove_links() {
  local scope unit
  for scope in system user; do
    if [ ! -e "$(preset $scope)" ] || [ ! -d /etc/systemd/$scope ]; then continue; fi
    while read -r _ unit; do
      find /etc/systemd/$scope -lname "*/lib/systemd/$scope/$unit" -delete
    done <"$(preset $scope)"
  done
}

install_packages() {
  local program options
  # apt-get update fails while another one runs.
  exec 9>/run/lock/hakube-packages
  flock 9
  # Only this apt sees these replacements, so the computer's own policy-rc.d is never touched. /tmp may be noexec.
  idle=/var/lib/hakube-packages
  mkdir -p "$idle"
  trap 'remove_links; rm -rf "$idle"' EXIT
  for program in invoke-rc.d deb-systemd-invoke service; do
    echo '#!/bin/sh' >"$idle/$program"
    chmod 755 "$idle/$program"
  done
  # With SYSTEMD_OFFLINE, systemctl does not talk to the running systemd.
  export DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1 NEEDRESTART_SUSPEND=1 HAKUBE_INSTALLER=$0
  # shellcheck disable=SC2016 # for apt's shell
  options=(-qq -o Dpkg::Use-Pty=0 -o DPkg::Lock::Timeout=600 -o "DPkg::Path=$idle:/usr/sbin:/usr/bin:/sbin:/bin"
    -o 'DPkg::Pre-Install-Pkgs::=bash "$HAKUBE_INSTALLER" --before-dpkg')
  if [ -e "$(preset system)" ]; then PATH=$idle:$PATH dpkg --configure --pending 9>&- || true; fi
  # One broken repository of the user must not stop the installation.
  apt-get "${options[@]}" update 9>&- || true
  apt-get "${options[@]}" install --yes --no-install-recommends --no-upgrade --no-remove "$@" 9>&-
  remove_links
  # The packages have recorded that their units are disabled, and their upgrades respect that.
  rm -f "$(preset system)" "$(preset user)"
}

case ${1:-} in
  '') echo 'usage: install_packages.sh PACKAGE...' >&2 && exit 2 ;;
  --before-dpkg)
    while read -r file; do disable_services "$file"; done
    remove_links
    ;;
  *) install_packages "$@" ;;
esac
