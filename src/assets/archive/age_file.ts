import { Buffer } from "node:buffer";
import { armor, Decrypter, Encrypter, identityToRecipient } from "age-encryption";
import { AssetsError, UsageError } from "../../errors.ts";

/** How to encrypt a file in the format of the program `age` (age-encryption.org/v1). */
export type AgeEncryption =
  | { readonly kind: "passphrase"; readonly passphrase: string }
  | { readonly kind: "recipients"; readonly recipients: readonly string[] };

/** How to decrypt a file. */
export type AgeKey =
  | { readonly kind: "passphrase"; readonly passphrase: string }
  | { readonly kind: "identities"; readonly identities: readonly string[] };

/**
 * Creates an encrypter. This is a separate step, so that an invalid recipient is reported before any file is read.
 * @throws UsageError if a recipient is invalid
 */
export function createEncrypter(encryption: AgeEncryption): Encrypter {
  const encrypter = new Encrypter();
  if (encryption.kind === "passphrase") encrypter.setPassphrase(encryption.passphrase);
  else for (const recipient of encryption.recipients) addRecipient(encrypter, recipient);
  return encrypter;
}

/** Encrypts a stream. */
export async function encryptStream(
  encrypter: Encrypter,
  content: AsyncIterable<Uint8Array>,
): Promise<Uint8Array> {
  const encrypted = await encrypter.encrypt(streamOf(content));
  return new Uint8Array(await new Response(encrypted).arrayBuffer());
}

/** Detects how a file is encrypted; undefined if it is not an age file. */
export function encryptionKind(bytes: Uint8Array): AgeEncryption["kind"] | undefined {
  const binary = unarmored(bytes);
  const start = new TextDecoder().decode(binary?.subarray(0, 200));
  if (!start.startsWith("age-encryption.org/v1\n-> ")) return undefined;
  return start.split("\n")[1]?.startsWith("-> scrypt ") ? "passphrase" : "recipients";
}

/** The decrypters whose identity file has further lines, which only a plugin of age can use. */
const withPlugins = new WeakSet<Decrypter>();

/**
 * Creates a decrypter.
 * @param option the option with the identities, for error messages
 * @throws UsageError if an identity is invalid; the message does not contain it
 */
export function createDecrypter(key: AgeKey, option: string): Decrypter {
  const decrypter = new Decrypter();
  if (key.kind === "passphrase") decrypter.addPassphrase(key.passphrase);
  else {
    // As in age, a line for a hardware key does no harm if another identity fits.
    const own = key.identities.filter((identity) => !identity.startsWith("AGE-PLUGIN-"));
    for (const identity of own.length > 0 ? own : key.identities) {
      addIdentity(decrypter, identity, option);
    }
    if (own.length < key.identities.length) withPlugins.add(decrypter);
  }
  return decrypter;
}

/**
 * Decrypts a complete file and verifies its integrity.
 * @param file the name, for error messages
 * @param hints further ones for a wrong key
 * @throws AssetsError if the key is wrong or the file is damaged
 */
export async function decryptFile(
  decrypter: Decrypter,
  bytes: Uint8Array,
  file: string,
  hints: readonly string[] = [],
): Promise<Uint8Array> {
  const binary = unarmored(bytes) ?? bytes;
  const isPassphrase = encryptionKind(bytes) === "passphrase";
  return Buffer.concat(
    await Array.fromAsync(decryptStream(decrypter, [binary], file, isPassphrase, hints)),
  );
}

/**
 * Decrypts a file that is too large for memory. Use the result only when all pieces have arrived.
 * @param file the name, for error messages
 * @param isPassphrase whether it is encrypted with a passphrase
 * @param hints further ones for a wrong key
 * @throws AssetsError if the key is wrong or the file is damaged
 */
export async function* decryptStream(
  decrypter: Decrypter,
  encrypted: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  file: string,
  isPassphrase = false,
  hints: readonly string[] = [],
): AsyncGenerator<Uint8Array> {
  let content: ReadableStream<Uint8Array>;
  try {
    content = await decrypter.decrypt(streamOf(encrypted));
  } catch (error) {
    throw new AssetsError(
      `${file} cannot be decrypted with ${isPassphrase ? "this passphrase" : "these identities"}`,
      [
        isPassphrase
          ? "check the passphrase"
          : "use an identity that belongs to one of the recipients",
        ...withPlugins.has(decrypter)
          ? ["hakube has skipped the lines that start with AGE-PLUGIN-, because it runs no plugins"]
          : [],
        ...hints,
      ],
      { cause: error },
    );
  }
  try {
    yield* content;
  } catch (error) {
    throw new AssetsError(`${file} is damaged or incomplete; nothing was changed`, [
      "use another copy of the file",
    ], { cause: error });
  }
}

/** Whether a text is a public key with a correct checksum. */
export function isRecipient(text: string): boolean {
  try {
    new Encrypter().addRecipient(text);
    return true;
  } catch {
    return false;
  }
}

/** The public keys of the valid identities. */
export async function recipientsOf(key: AgeKey): Promise<string[]> {
  const identities = key.kind === "identities" ? key.identities : [];
  const results = await Promise.allSettled(identities.map((one) => identityToRecipient(one)));
  return results.flatMap((result) => result.status === "fulfilled" ? [result.value] : []);
}

function addRecipient(encrypter: Encrypter, recipient: string): void {
  // Do not show a secret key that was given by mistake.
  if (/^age-secret-key-/i.test(recipient)) {
    throw new UsageError("--recipient is a secret key, but must be a public key", [
      "print the public key, which starts with age1: age-keygen -y FILE",
      "stop using the secret key, because other users may have seen it on the command line",
    ]);
  }
  try {
    encrypter.addRecipient(recipient);
  } catch (error) {
    throw new UsageError(
      `--recipient ${JSON.stringify(recipient.slice(0, 100))} is not a valid age recipient`,
      ["use the complete public key, which starts with age1; to print it: age-keygen -y FILE"],
      { cause: error },
    );
  }
}

function addIdentity(decrypter: Decrypter, identity: string, option: string): void {
  try {
    decrypter.addIdentity(identity);
  } catch (_withTheIdentityInIt) {
    throw new UsageError(`${option} contains an invalid age identity`, [
      "each identity is a line that starts with AGE-SECRET-KEY-",
      "hakube does not support SSH keys and plugins; use age instead: age -d -i KEY FILE | tar x",
    ]);
  }
}

const armorBegin = "-----BEGIN AGE ENCRYPTED FILE-----";

/** Whether a file starts like the text format of `age --armor`. */
export function isArmored(start: Uint8Array): boolean {
  return new TextDecoder().decode(start.subarray(0, armorBegin.length)) === armorBegin;
}

/** Encodes a file in the text format. */
export function armored(bytes: Uint8Array): string {
  return armor.encode(bytes);
}

/** Decodes the text format. @returns undefined if it is damaged */
export function unarmored(bytes: Uint8Array): Uint8Array | undefined {
  if (!isArmored(bytes)) return bytes;
  try {
    return armor.decode(new TextDecoder().decode(bytes));
  } catch {
    return undefined;
  }
}

function streamOf(
  content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): ReadableStream<Uint8Array> {
  return ReadableStream.from(content);
}
