# shellcheck shell=bash
# hakube's preflight checks. hakube starts this as root on a node, as the command of an SSH session.
#
# It measures the machine and changes nothing permanently: no packages, settings or files. For a moment it
# listens on ports and writes a file to time the disk. Both are gone when it exits, which is when the
# connection closes. Only `hakube install --open-firewall` sends the requests that change the firewall.
#
# The protocol on standard input and output, one message per line:
#   preflight  {"hakube":"preflight","protocol":1}
#   installer  clock                                   the time on this machine
#              facts PROTOCOL/PORT…                    the machine's properties, and what listens on these ports
#              fsync DIRECTORY                         how long it takes until a write is on disk
#              fetch COUNT AUTHORITIES CONFIGURATION   whether these downloads work from here (both in base64, for curl)
#              exchange COUNT AUTHORITIES CONFIGURATION
#                                                     the answers of registries to single requests
#              get AUTHORITIES CONFIGURATION          a small file, such as the key of a repository
#              versions AUTHORITIES CONFIGURATION deb|rpm ARCHITECTURE PACKAGE…
#                                                     the versions of these packages in a repository's list
#              keys                                   the system, and the keys of the repositories that hakube has installed
#              absent PACKAGE…                         those that are not installed
#              offered [VARIABLE=PROXY…] PACKAGE…      those that the sources of this machine have
#              kernel MODULE|SYSCTL…                   those that this kernel lacks
#              disk UNIT DEVICE                        whether this mount has its device (in base64), and hides no data
#              resolve HOST                            its address
#              listen NAME TOKEN PROTOCOL/PORT…        listens until the end, and answers with the token and the name
#              probe TOKEN PROTOCOL/ADDRESS/PORT…      whether something answers there
#              mtu TOKEN ADDRESS PORT                  the largest packet that this machine sends, and that arrives there
#              routers PRIVATE-IP                      the VRRP groups in this network
#              accepted PRIVATE-IP                     the active firewall, and which connections it accepts
#              firewall show|add RULE…                 the commands that add these rules; `add` also runs them
#              forget PRIVATE-IP…                      removes rules that hakube added for other machines than these
#              quit
#   preflight  one line of JSON per request
#
# hakube sends ../shared/mount_state.sh, the other parts in preflight/ and then this file as one text.
set -uo pipefail
umask 077
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C

main() {
  local words
  printf '{"hakube":"preflight","protocol":1}\n'
  # After two minutes without a request, the installer is gone.
  while read -r -t 120 -a words; do
    case ${words[0]:-} in
      clock) printf '{"clock":%s}\n' "$EPOCHREALTIME" ;;
      facts | fsync | fetch | exchange | get | versions | keys | absent | offered | kernel | disk | resolve | listen | probe | mtu | routers | accepted | firewall | forget) "${words[0]}" "${words[@]:1}" ;;
      quit) break ;;
      *) printf '{"error":"unknown request"}\n' ;;
    esac
  done
}

main
