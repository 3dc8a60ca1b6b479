import { identityHint } from "../../assets/sealed/sealed_paths.ts";
import { UsageError } from "../../errors.ts";
import type { WorkspaceContext } from "../context.ts";
import { readIdentities } from "./identities.ts";
import { readSecretFile } from "./secret_file.ts";

/** In bytes. It has room for the largest secret file in the text format, with many recipients. */
const maxEncryptedSize = 1024 * 1024;

/** What is needed to decrypt a file. */
export type DecryptionContext = Pick<WorkspaceContext, "identityFile"> & {
  readonly ports: Pick<WorkspaceContext["ports"], "files">;
};

/**
 * Like {@link readSecretFile}, for a file that the definition names. It may be an age file, which is decrypted in memory.
 * Then any mode will do, because Git does not keep modes.
 * @throws UsageError; AssetsError if the identity does not fit
 */
export async function readOrDecrypt(
  path: string,
  name: string,
  maxSize: number,
  { ports: { files }, identityFile }: DecryptionContext,
): Promise<Uint8Array> {
  const info = await files.stat(path);
  const bytes = info?.kind === "file" && info.size <= maxEncryptedSize
    ? await files.read(path)
    : undefined;
  if (bytes === undefined || !isAgeFile(bytes)) {
    return await readSecretFile(files, path, name, maxSize);
  }
  const unusable = (problem: string, hint: string): UsageError =>
    new UsageError(`${name}: "${path}" ${problem}`, [hint]);
  const age = await import("../../assets/archive/age_file.ts");
  if (age.encryptionKind(bytes) !== "recipients") {
    throw unusable(
      "is damaged, or encrypted with a passphrase",
      "encrypt it for public keys: age --recipient age1...",
    );
  }
  const identity = identityFile?.();
  if (identity === undefined) throw unusable("is encrypted", identityHint);
  const decrypter = age.createDecrypter(await readIdentities(files, identity), "--identity-file");
  const content = await age.decryptFile(decrypter, bytes, path, [
    "or ask a colleague to encrypt it for your public key too, because hakube never writes this file",
  ]);
  // Otherwise a definition could send the encrypted assets, with the keys of all CAs, to a node.
  const isArchive = new TextDecoder().decode(content.subarray(257, 263)) === "ustar\0";
  if (!isArchive && content.length <= maxSize) return content;
  throw unusable(
    isArchive ? "is an archive" : `has more than ${maxSize} bytes`,
    "check that it is the right file",
  );
}

/** Whether a file starts like one of the two formats of age. */
export function isAgeFile(bytes: Uint8Array): boolean {
  return /^(age-encryption\.org\/|-----BEGIN AGE ENCRYPTED FILE-)/.test(
    new TextDecoder().decode(bytes.subarray(0, 40)),
  );
}
