import { Buffer } from "node:buffer";
import { ConnectionError, hintsForMode, inTerminal } from "../../errors.ts";
import type { LoginKey } from "../../ports.ts";
import { encryptedLoginKey, keyAgent, loginKeyFromPrivateKey } from "./login_key.ts";
import { examineKey, type KeyProblem, parsePrivateKey, type PrivateKey } from "./private_key.ts";
import { keyFingerprint } from "./public_key.ts";
import { quoteForShell } from "../../quote_for_shell.ts";

type AskPassphrase = (label: string, attempt: number) => Promise<string>;

/** The same number as ssh. */
const maxAttempts = 3;

/** Reads an SSH key from a file. @throws ConnectionError `login-key` */
export async function readKeyFile(
  path: string,
  passphrase: AskPassphrase | undefined,
  agentKeys: readonly LoginKey[],
): Promise<LoginKey> {
  const text = await readKeyText(path);
  const { problem, encrypted, publicBlob } = examineKey(text);
  if (problem === "public") {
    const blob = Buffer.from(text.trim().split(/\s+/)[1] ?? "", "base64");
    return findAgentKey(agentKeys, blob) ?? fail(path, problem);
  }
  if (problem !== undefined) fail(path, problem);
  if (!encrypted) return loginKeyFromPrivateKey(assertUsable(path, parsePrivateKey(text)), path);
  const publicKey = publicBlob ?? await readPublicKey(path);
  const agentKey = findAgentKey(agentKeys, publicKey);
  if (agentKey !== undefined) return agentKey;
  if (passphrase === undefined) {
    throw new ConnectionError("login-key", `the SSH key ${path} is encrypted`, [
      `${inTerminal} to enter its passphrase`,
      `or add it to your SSH agent: ssh-add ${path}`,
    ]);
  }
  const decryptKey = () => decrypt(path, text, passphrase);
  // Without the public key, no server can be asked whether it accepts the key.
  return (publicKey && encryptedLoginKey(publicKey, path, decryptKey)) ??
    loginKeyFromPrivateKey(await decryptKey(), path);
}

/** Parses a private key without passphrase. @throws ConnectionError `login-key` */
export function parseKeyText(text: string, label: string): LoginKey {
  const { problem, encrypted } = examineKey(text);
  if (problem !== undefined) fail(label, problem);
  if (encrypted) {
    throw new ConnectionError("login-key", `the SSH key ${label} is encrypted`);
  }
  return loginKeyFromPrivateKey(assertUsable(label, parsePrivateKey(text)), label);
}

async function decrypt(path: string, text: string, passphrase: AskPassphrase): Promise<PrivateKey> {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const key = parsePrivateKey(text, await passphrase(path, attempt));
    if (key !== "not-decrypted") return assertUsable(path, key);
  }
  return fail(path, "not-decrypted");
}

/** Reads a key file. Like ssh, refuses a private key that other users can read: they may have copied it. */
async function readKeyText(path: string): Promise<string> {
  try {
    const { mode, uid, isFile } = await Deno.stat(path);
    if (!isFile) {
      throw new ConnectionError("login-key", `the SSH key ${path} is not a file`, [
        "use the path of the private key itself",
      ]);
    }
    const text = await Deno.readTextFile(path);
    const isExposed = mode !== null && (mode & 0o077) !== 0 && uid === Deno.uid();
    if (isExposed && examineKey(text).problem !== "public") {
      const shown = (mode & 0o777).toString(8).padStart(4, "0");
      throw new ConnectionError(
        "login-key",
        `the SSH key ${path} can be read by other users (mode ${shown})`,
        [`run: chmod 600 ${quoteForShell(path)}`, ...hintsForMode(mode)],
      );
    }
    return text;
  } catch (error) {
    if (error instanceof ConnectionError) throw error;
    const cause = error instanceof Deno.errors.NotFound
      ? "does not exist"
      : error instanceof Deno.errors.PermissionDenied
      ? "cannot be read: permission denied"
      : "cannot be read";
    throw new ConnectionError("login-key", `the SSH key ${path} ${cause}`, [
      "check sshLoginKey in the cluster definition, or name another key: --ssh-login-key FILE",
    ], { cause: error });
  }
}

/** Reads the `.pub` file of an encrypted PEM key, which does not contain its public key in readable form. */
async function readPublicKey(path: string): Promise<Buffer | undefined> {
  const text = await Deno.readTextFile(`${path}.pub`).catch(() => undefined);
  return text === undefined ? undefined : Buffer.from(text.trim().split(/\s+/)[1] ?? "", "base64");
}

function findAgentKey(
  agentKeys: readonly LoginKey[],
  blob: Buffer | undefined,
): LoginKey | undefined {
  if (blob === undefined) return undefined;
  const fingerprint = keyFingerprint(blob);
  return agentKeys.find((key) => key.fingerprint === fingerprint && keyAgent(key));
}

function assertUsable(label: string, key: PrivateKey | KeyProblem): PrivateKey {
  return typeof key === "string" ? fail(label, key) : key;
}

/** What is wrong with a key, and hints. `KEY` in a hint stands for the path. */
const explanations: Readonly<Record<KeyProblem, readonly [string, ...string[]]>> = {
  "not-a-key": ["is not a private key", "use a key in OpenSSH or PEM format"],
  "public": ["is a public key", "use the private key, usually the same path without .pub"],
  "putty": [
    "is in PuTTY's format",
    "convert it: puttygen KEY -O private-openssh -o KEY.openssh",
  ],
  "security-key": [
    "is on a security key (FIDO), which hakube's own SSH client does not support",
    "use --ssh-transport openssh",
    "or use an ed25519, RSA or ECDSA key",
  ],
  "unsupported": ["has an unsupported type", "use an ed25519, RSA or ECDSA key"],
  "no-p521": [
    "uses the curve P-521, which this build of hakube does not support",
    "add it to your SSH agent: ssh-add KEY",
    "or use an ed25519, RSA or ECDSA P-256 key",
  ],
  "malformed": ["is damaged, or has an unsupported format"],
  "not-decrypted": [`cannot be decrypted: ${maxAttempts} wrong passphrases`],
};

function fail(label: string, problem: KeyProblem): never {
  const [sentence, ...hints] = explanations[problem];
  const commands = hints.map((hint) => hint.replaceAll("KEY", () => label));
  throw new ConnectionError("login-key", `the SSH key ${label} ${sentence}`, commands);
}
