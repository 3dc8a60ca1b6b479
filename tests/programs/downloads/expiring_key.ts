import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { runProgram } from "../../support/run_program.ts";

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
  /** The text, signed after the first copy had expired. */
  readonly signedLate: string;
  readonly signedByOther: string;
}

const program = `set -euo pipefail
GNUPGHOME=$(mktemp --directory) && export GNUPGHOME
# The agent removes its sockets after gpgconf has returned, so they can vanish while rm runs.
trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
gpg() { command gpg --batch --quiet --passphrase '' "$@"; }
gpg --faked-system-time '20240101T000000!' --quick-generate-key pinned "$1" sign 20241201T120000
fingerprint=$(gpg --with-colons --list-keys | awk -F: '$1 == "fpr" { print $10 }')
printf '%s\\0' "$fingerprint"
gpg --armor --export pinned && printf '\\0'
gpg --faked-system-time '20240601T000000!' --armor "$3" <<<"$2" && printf '\\0'
gpg --quick-set-expire "$fingerprint" 2y
gpg --faked-system-time '20250601T000000!' --ignore-time-conflict --armor "$3" <<<"$2" && printf '\\0'
gpg --armor --export pinned && printf '\\0'
sed 's/^:-----/-----/' "$GNUPGHOME/openpgp-revocs.d/$fingerprint.rev" | gpg --import
gpg --armor --export pinned && printf '\\0'
gpg --quick-generate-key other ed25519 default never
gpg --armor --export other && printf '\\0'
gpg --local-user other --armor "$3" <<<"$2"`;

/** @param text is signed with a line feed at its end */
export async function makeExpiringKey(
  text = "",
  algorithm = "ed25519",
  signature: "--clearsign" | "--detach-sign" = "--clearsign",
): Promise<ExpiringKey> {
  const command = ["bash", "-c", program, "-", algorithm, text, signature];
  const { code, stdout, stderr } = await runProgram(command);
  if (code !== 0) throw new Error(stderr);
  const [fingerprint = "", expired = "", signed = "", signedLate = "", ...rest] = stdout.split(
    "\0",
  );
  const [extended = "", revoked = "", other = "", signedByOther = ""] = rest;
  return { fingerprint, expired, extended, revoked, other, signed, signedLate, signedByOther };
}

/** Changes a definition, so that it pins one key for the Kubernetes packages, and accepts one past its date. */
export function accepting(
  keyFingerprint: string,
  accepted: string,
): (definition: ClusterDefinition) => ClusterDefinition {
  const url = "http://127.0.0.1";
  const kubernetesPackages = {
    url,
    keyFingerprint,
    sha256: {},
    ca: undefined,
    credentialsFile: undefined,
  };
  return (definition) => ({
    ...definition,
    mirrors: { ...definition.mirrors, kubernetesPackages },
    acceptExpiredKeys: [accepted],
  });
}
