import type { AgeEncryption, AgeKey } from "../../assets/archive/age_file.ts";
import { UsageError } from "../../errors.ts";
import type { Ports, Prompter } from "../../ports.ts";
import { readIdentities } from "../../workspace/secrets/identities.ts";
import { readPasswordFile } from "../../workspace/secrets/secret_file.ts";
import {
  exampleRecipientProblem,
  isExampleRecipient,
  ownRecipientHint,
} from "../../definition/example_recipients.ts";

/** Attempts to type the same passphrase twice. */
const maxAttempts = 3;

/** The file contains the CA keys, and an attacker can try passphrases without a limit. */
const minPassphraseLength = 12;

/** Options that say how to encrypt an export. */
export interface EncryptionOptions {
  readonly recipient?: readonly string[] | undefined;
  readonly passphraseFile?: string | undefined;
}

/** Options that say how to decrypt an export. */
export interface DecryptionOptions {
  readonly identityFile?: string | undefined;
  readonly passphraseFile?: string | undefined;
}

/**
 * Reads from the options how to encrypt an export, or asks for a passphrase.
 * @throws UsageError when the options conflict, or when there is no terminal to ask
 */
export async function readEncryption(
  { recipient = [], passphraseFile }: EncryptionOptions,
  { files, prompter }: Pick<Ports, "files" | "prompter">,
): Promise<AgeEncryption> {
  if (recipient.length > 0 && passphraseFile !== undefined) {
    throw new UsageError("--recipient cannot be combined with --passphrase-file", [
      "use only one of them",
    ]);
  }
  assertNoExample(recipient);
  if (recipient.length > 0) return { kind: "recipients", recipients: recipient };
  const passphrase = passphraseFile === undefined
    ? await askTwice(prompter)
    : await readPasswordFile(files, passphraseFile, "--passphrase-file");
  return { kind: "passphrase", passphrase };
}

/** Checks keys that hakube would start to encrypt for. @throws UsageError for a key that was pasted from a manual */
export function assertNoExample(recipients: readonly string[]): void {
  const example = recipients.find(isExampleRecipient);
  if (example === undefined) return;
  throw new UsageError(`the recipient ${example} ${exampleRecipientProblem}`, [ownRecipientHint]);
}

async function askTwice(prompter: Prompter): Promise<string> {
  if (!prompter.interactive) {
    throw new UsageError("choose how to encrypt the file", [
      "add --recipient age1... or --passphrase-file FILE",
    ]);
  }
  let question = "New passphrase (several random words):";
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const passphrase = await prompter.secret(question);
    if (passphrase.length < minPassphraseLength) {
      question = `Too short. New passphrase (at least ${minPassphraseLength} characters):`;
      continue;
    }
    if (await prompter.secret("Repeat the passphrase:") === passphrase) return passphrase;
    question = "The passphrases were different. New passphrase:";
  }
  throw new UsageError("no passphrase was set, so nothing was written", [
    "run the command again, or read the passphrase from a file: --passphrase-file FILE",
  ]);
}

/**
 * Reads the key of an encrypted file from the options, or asks for its passphrase.
 * @param kind how the file is encrypted
 * @param file its name, for error messages
 * @throws UsageError when the options do not match the file, or when there is no terminal to ask
 */
export async function readDecryptionKey(
  kind: AgeEncryption["kind"],
  file: string,
  { identityFile, passphraseFile }: DecryptionOptions,
  { files, prompter }: Pick<Ports, "files" | "prompter">,
): Promise<AgeKey> {
  if (kind === "recipients") {
    if (identityFile !== undefined) return await readIdentities(files, identityFile);
    throw new UsageError(`${file} is encrypted, and needs the secret key of a recipient`, [
      "add --identity-file FILE with the age identity of a recipient",
    ]);
  }
  if (passphraseFile !== undefined) {
    const passphrase = await readPasswordFile(files, passphraseFile, "--passphrase-file");
    return { kind: "passphrase", passphrase };
  }
  // An identity is no reason to refuse, because it may come from the environment.
  if (!prompter.interactive) {
    throw new UsageError(`${file} is encrypted with a passphrase`, [
      "add --passphrase-file FILE, or run the command in a terminal",
    ]);
  }
  return { kind: "passphrase", passphrase: await prompter.secret(`Passphrase of ${file}:`) };
}
