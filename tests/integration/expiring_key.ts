import { runProgram } from "../run_program.ts";

/** A key like that of the Kubernetes packages: it expired on 2024-12-01, and was then extended. */
export interface ExpiringKey {
  readonly fingerprint: string;
  /** The two copies, as text. */
  readonly expired: string;
  readonly extended: string;
  readonly revoked: string;
  /** Another key, which never expires. */
  readonly other: string;
  /** The text, signed while the first copy was valid. */
  readonly signed: string;
}

const program = `set -euo pipefail
GNUPGHOME=$(mktemp --directory) && export GNUPGHOME
trap 'gpgconf --kill gpg-agent; rm -r "$GNUPGHOME"' EXIT
gpg() { command gpg --batch --quiet --passphrase '' "$@"; }
gpg --faked-system-time '20240101T000000!' --quick-generate-key pinned "$1" sign 20241201T120000
fingerprint=$(gpg --with-colons --list-keys | awk -F: '$1 == "fpr" { print $10 }')
printf '%s\\0' "$fingerprint"
gpg --armor --export pinned && printf '\\0'
gpg --faked-system-time '20240601T000000!' --clearsign <<<"$2" && printf '\\0'
gpg --quick-set-expire "$fingerprint" 2y
gpg --armor --export pinned && printf '\\0'
sed 's/^:-----/-----/' "$GNUPGHOME/openpgp-revocs.d/$fingerprint.rev" | gpg --import
gpg --armor --export pinned && printf '\\0'
gpg --quick-generate-key other ed25519 default never
gpg --armor --export other`;

export async function makeExpiringKey(text = "", algorithm = "ed25519"): Promise<ExpiringKey> {
  const { code, stdout, stderr } = await runProgram(["bash", "-c", program, "-", algorithm, text]);
  if (code !== 0) throw new Error(stderr);
  const [fingerprint = "", expired = "", signed = "", extended = "", revoked = "", other = ""] =
    stdout.split(
      "\0",
    );
  return { fingerprint, expired, extended, revoked, other, signed };
}
