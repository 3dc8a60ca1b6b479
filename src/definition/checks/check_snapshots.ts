import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { quote } from "../../text.ts";
import { durationIn } from "../../formats/duration.ts";
import { checkCA } from "./check_ca.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks `snapshots`. */
export function checkSnapshots(
  { snapshots }: DefinitionDraft,
  deps: DefinitionDeps,
): FindingAt[] {
  const { every, recipient, s3 } = snapshots ?? {};
  const findings = s3?.ca === undefined ? [] : checkCA(["snapshots", "s3", "ca"], s3.ca, deps);
  if (every !== undefined && durationIn("h", every) < 1) {
    const message = `snapshots.every ${quote(every)} is shorter than one hour`;
    findings.push(errorAt(["snapshots", "every"], "duration-range", message, 'write "1h" or more'));
  }
  // A running cluster with this typo must still be able to take and restore snapshots by hand.
  if (recipient !== undefined && !hasValidChecksum(recipient)) {
    findings.push(whenApplied(
      errorAt(
        ["snapshots", "recipient"],
        "age-checksum",
        `snapshots.recipient ${
          quote(recipient)
        } has a wrong checksum, so the masters cannot encrypt snapshots`,
        "copy the public key again: age-keygen -y FILE",
      ),
      deps,
    ));
  }
  return findings;
}

const bech32Digits = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
const bech32Generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

/** age writes its keys in Bech32 (BIP 173). Its library takes too long to load for every command. */
function hasValidChecksum(recipient: string): boolean {
  const prefix = [..."age"].map((letter) => letter.charCodeAt(0));
  const data = [...recipient.slice("age1".length)].map((digit) => bech32Digits.indexOf(digit));
  const values = [
    ...prefix.map((code) => code >> 5),
    0,
    ...prefix.map((code) => code & 31),
    ...data,
  ];
  let remainder = 1;
  for (const value of values) {
    const overflow = remainder >> 25;
    remainder = (remainder & 0x1ffffff) << 5 ^ value;
    for (const [bit, term] of bech32Generator.entries()) {
      if (overflow >> bit & 1) remainder ^= term;
    }
  }
  return remainder === 1;
}
