import type { AgeKey } from "../../assets/archive/age_file.ts";
import { UsageError } from "../../errors.ts";
import type { Ports } from "../../ports.ts";
import { decodeText } from "../../formats/decode_text.ts";
import { readSecretOption } from "./secret_file.ts";

/** Size limit for a file of age identities, in bytes. */
const maxIdentityBytes = 64 * 1024;

/** Reads a file of `age-keygen`. @throws UsageError */
export async function readIdentities(files: Ports["files"], path: string): Promise<AgeKey> {
  const bytes = await readSecretOption(files, path, "--identity-file", maxIdentityBytes);
  const identities = decodeText(bytes).split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !line.startsWith("#"));
  if (identities.length > 0) return { kind: "identities", identities };
  throw new UsageError(`"${path}" contains no age identity`, [
    "name a file that age-keygen has created",
  ]);
}
