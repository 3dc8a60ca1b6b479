import { Buffer } from "node:buffer";
import { createHash, createHmac } from "node:crypto";
import { join } from "node:path/posix";
import { waitForAssetsLock } from "../assets/assets_lock.ts";
import type { HostKey, Ports } from "../ports.ts";
import { assetPaths } from "../spec/spec.ts";
import { matchesAny } from "./patterns.ts";

/** A key in a known_hosts file. */
export interface KnownHostKey extends HostKey {
  /** Counts from 1. */
  readonly line: number;
  /** `@revoked`: never trust this key. */
  readonly revoked: boolean;
}

/** All lines about one host. */
export interface KnownHost {
  readonly keys: readonly KnownHostKey[];
  /** Numbers of the lines with `@cert-authority`, counted from 1. */
  readonly caLines: readonly number[];
}

/**
 * The content of a known_hosts file (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT"), parsed once for many hosts. Like OpenSSH,
 * it skips invalid lines.
 */
export class KnownHosts {
  readonly #byName = new Map<string, Entry[]>();
  /** Entries that have to be compared one by one: hashed names, wildcards, negation. */
  readonly #others: Entry[] = [];

  constructor(text: string) {
    for (const [index, line] of text.split(/\r?\n/).entries()) {
      const entry = parseLine(line, index + 1);
      if (entry === undefined) continue;
      if (/[|*?!]/.test(entry.hosts)) {
        this.#others.push(entry);
        continue;
      }
      for (const name of new Set(entry.hosts.toLowerCase().split(","))) {
        const entries = this.#byName.get(name);
        if (entries === undefined) this.#byName.set(name, [entry]);
        else entries.push(entry);
      }
    }
  }

  /** Finds the lines about a host. @param name from {@link knownHostsName} */
  find(name: string): KnownHost {
    const entries = [
      ...this.#byName.get(name) ?? [],
      ...this.#others.filter(({ hosts }) => matches(hosts, name)),
    ];
    return {
      keys: entries.filter(({ marker }) => marker !== "@cert-authority").map(
        ({ key, line, marker }) => ({ ...key, line, revoked: marker === "@revoked" }),
      ),
      caLines: entries.filter(({ marker }) => marker === "@cert-authority").map(
        ({ line }) => line,
      ),
    };
  }
}

/** Formats a line of known_hosts, with its line feed. @param name from {@link knownHostsName} */
export function formatKnownHost(name: string, key: HostKey): string {
  return `${name} ${key.type} ${key.base64}\n`;
}

/**
 * Parses a public key as in known_hosts and `.pub` files: `ssh-ed25519 AAAA...`.
 * @returns undefined if it is not a key
 */
export function parseHostKey(text: string): HostKey | undefined {
  const [type, base64] = text.trim().split(/[ \t]+/);
  return type === undefined || base64 === undefined ? undefined : hostKey(type, base64);
}

/** The parts of an address that known_hosts uses. */
export interface NamedHost {
  readonly host: string;
  readonly port: number;
  /** HostKeyAlias: replaces address and port. */
  readonly hostKeyAlias?: string | undefined;
}

/** The name of a host in known_hosts: in lower case, with its port if that is not 22. */
export function knownHostsName({ host, port, hostKeyAlias }: NamedHost): string {
  if (hostKeyAlias !== undefined) return hostKeyAlias.toLowerCase();
  const lower = host.toLowerCase();
  return port === 22 ? lower : `[${lower}]:${port}`;
}

interface Entry {
  readonly marker: "@revoked" | "@cert-authority" | undefined;
  readonly hosts: string;
  readonly key: HostKey;
  readonly line: number;
}

function parseLine(text: string, line: number): Entry | undefined {
  const fields = text.trim().split(/[ \t]+/);
  const first = fields[0] ?? "";
  if (first === "" || first.startsWith("#")) return undefined;
  const marker = first === "@revoked" || first === "@cert-authority" ? first : undefined;
  // An unknown marker may mean anything, so do not trust the key.
  if (first.startsWith("@") && marker === undefined) return undefined;
  const [hosts, type, base64] = marker === undefined ? fields : fields.slice(1);
  if (hosts === undefined || type === undefined || base64 === undefined) return undefined;
  const key = hostKey(type, base64);
  return key === undefined ? undefined : { marker, hosts, key, line };
}

/** @returns undefined if the blob is not base64, or names another type in its first field */
function hostKey(type: string, base64: string): HostKey | undefined {
  const blob = Buffer.from(base64, "base64");
  if (blob.length < 4 || blob.toString("base64") !== base64) return undefined;
  const named = blob.subarray(4, 4 + blob.readUInt32BE(0)).toString("latin1");
  if (named !== type) return undefined;
  const digest = createHash("sha256").update(blob).digest("base64");
  return { type, base64, fingerprint: `SHA256:${digest.replace(/=+$/, "")}` };
}

/** Whether a comma-separated list of patterns, or a hashed name, matches a host. */
function matches(hosts: string, name: string): boolean {
  if (hosts.startsWith("|")) return matchesHash(hosts, name);
  return matchesAny(hosts.toLowerCase().split(","), name);
}

/** `|1|salt|HMAC-SHA1 of the name`, both base64. */
function matchesHash(hashed: string, name: string): boolean {
  const [, version, salt, hash] = hashed.split("|");
  if (version !== "1" || salt === undefined || hash === undefined) return false;
  return createHmac("sha1", Buffer.from(salt, "base64")).update(name).digest("base64") === hash;
}

/**
 * Adds lines to the known_hosts file of the assets directory, which may not exist yet. Waits for the lock, because other
 * hakube processes may write to it.
 * @param lines each with its line feed
 */
export async function saveHostKeys(
  { files, clock }: Pick<Ports, "files" | "clock">,
  assetsDirectory: string,
  lines: readonly string[],
): Promise<void> {
  await files.makeDirectory(assetsDirectory, 0o700);
  await using _lock = await waitForAssetsLock(files, assetsDirectory, clock);
  const path = join(assetsDirectory, assetPaths.knownHosts);
  const before = new TextDecoder().decode(await files.read(path));
  const whole = before === "" || before.endsWith("\n") ? before : `${before}\n`;
  await files.writeAtomically(path, new TextEncoder().encode(whole + lines.join("")), 0o644);
}

/**
 * Removes a host's keys from the known_hosts file of the assets, after the machine was replaced.
 * @returns the number of removed lines
 */
export async function forgetHostKeys(
  { files, clock }: Pick<Ports, "files" | "clock">,
  assetsDirectory: string,
  host: NamedHost,
): Promise<number> {
  await using _lock = await waitForAssetsLock(files, assetsDirectory, clock);
  const path = join(assetsDirectory, assetPaths.knownHosts);
  const bytes = await files.read(path);
  if (bytes === undefined) return 0;
  const lines = new TextDecoder().decode(bytes).split("\n");
  const name = knownHostsName(host);
  const remaining = lines.filter((line) => new KnownHosts(line).find(name).keys.length === 0);
  if (remaining.length < lines.length) {
    await files.writeAtomically(path, new TextEncoder().encode(remaining.join("\n")), 0o644);
  }
  return lines.length - remaining.length;
}
