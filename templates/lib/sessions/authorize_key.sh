# shellcheck shell=sh
# Authorizes the public key on standard input for this user, unless it already is. Runs in any POSIX shell.
set -eu
umask 077
read -r key
file=$HOME/.ssh/authorized_keys
mkdir -p "$HOME/.ssh"
if ! grep -qxF -- "$key" "$file" 2>/dev/null; then
  # Without a line feed at the end of the file, the new key would become part of its last line.
  if [ -s "$file" ] && [ -n "$(tail -c 1 "$file")" ]; then echo >>"$file"; fi
  printf '%s\n' "$key" >>"$file"
  # With SELinux, sshd only reads files that have the right label.
  if command -v restorecon >/dev/null; then restorecon -R "$HOME/.ssh"; fi
fi
