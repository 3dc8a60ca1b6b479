import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { readSigningKeys } from "./signing_key.ts";

/** When the key of a repository ends. `preflight`, `status` and `pack` search for its copies as the nodes do. */

/** Time to react before new nodes fail: 60 days, in milliseconds. */
export const warningTime = 60 * 24 * 3600 * 1000;

/** A file with the pinned key. */
export interface KeyCopy {
  readonly url: string;
  readonly content: Uint8Array;
  /** When it expires, in milliseconds; Infinity: never. */
  readonly end: number;
  readonly isRevoked: boolean;
}

/** The key of a repository that ends before long. The next new node would need it. */
export interface EndingKey extends KeyCopy {
  /** Of the repository. */
  readonly name: string;
  readonly fingerprint: string;
  /** Whether the repository has answered, so that hakube knows that it has no extended copy. */
  readonly isCertain: boolean;
}

/** @returns undefined if the file has anything but this key */
export function keyCopy(
  url: string,
  content: Uint8Array,
  fingerprint: string,
): KeyCopy | undefined {
  const [key, ...others] = readSigningKeys(content);
  if (key?.fingerprint !== fingerprint || others.length > 0) return undefined;
  return { url, content, end: key.expires?.getTime() ?? Infinity, isRevoked: key.isRevoked };
}

export interface CopySearch {
  readonly fingerprint: string;
  readonly urls: readonly string[];
  /** A copy that is valid for longer than this ends the search. */
  readonly until: number;
  /** @returns undefined if the file is not there */
  readonly read: (url: string) => Promise<Uint8Array | undefined>;
}

/** The copy that ends last, or one that is revoked: that counts for all copies. */
export async function decisiveCopy(own: KeyCopy, search: CopySearch): Promise<KeyCopy> {
  let best = own;
  for (const url of search.urls) {
    if (best.isRevoked || best.end > search.until) break;
    const content = await search.read(url);
    const copy = content && keyCopy(url, content, search.fingerprint);
    if (copy !== undefined && (copy.isRevoked || copy.end > best.end)) best = copy;
  }
  return best;
}

/** For example `expires on 2026-12-29`. */
export function describeEnd(end: number, now: number): string {
  return `${end > now ? "expires" : "expired"} on ${new Date(end).toISOString().slice(0, 10)}`;
}

/** Says how to accept a key past its date, in addition to those that the definition accepts already. */
export function acceptHint(
  { acceptExpiredKeys = [] }: ClusterDefinition,
  fingerprint: string,
): string {
  const list = [...acceptExpiredKeys, fingerprint].map((one) => `"${one}"`).join(", ");
  return `to accept this key past its date, write into the definition: acceptExpiredKeys: [${list}]`;
}
