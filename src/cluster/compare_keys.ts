import type { AcceptedKeys } from "../assets/accepted_keys.ts";
import { quoteAll } from "../text.ts";
import { AssetsError } from "../errors.ts";
import { pullHint } from "../assets/sealed/sealed_paths.ts";

/** What `lib/sessions/shared_keys.sh` has printed on each master, by name. */
export type ReportedKeys = ReadonlyMap<string, string>;

/** A kind of key that is not the same everywhere. */
export interface KeyMismatch {
  /** For people, for example `encryption key`. */
  readonly key: string;
  /** The masters that differ. */
  readonly masters: readonly string[];
}

/** The masters that the assets must not give their keys to. */
export interface AssetsMismatch extends KeyMismatch {
  /** Whether most masters have the keys of the assets. Then the assets are current, and these masters are wrong. */
  readonly isMinority: boolean;
}

type MasterKeys = readonly [name: string, digests: readonly string[]];

/** Compares the assets with each master that has keys. */
export function compareWithAssets(
  assets: readonly AcceptedKeys[],
  reported: ReportedKeys,
): AssetsMismatch[] {
  return assets.flatMap((keys) => {
    const all = keysOfKind(reported, keys.kind);
    const others = all.filter(([, digests]) => !fits(keys, digests));
    if (others.length === 0) return [];
    // A master that knows a key of the assets is ahead of them: it has reached a later state of a rotation.
    const isUnrelated = others.every(([, digests]) =>
      !digests.some((digest) => keys.digests.includes(digest))
    );
    return [{
      key: describeKind(keys.kind),
      masters: others.map(([name]) => name),
      isMinority: isUnrelated && others.length * 2 < all.length,
    }];
  });
}

function fits(
  { kind, digests, hasSwitched, replacesLost }: AcceptedKeys,
  master: readonly string[],
): boolean {
  if (replacesLost && master.every((digest) => digests.indexOf(digest) > 0)) return true;
  if (!hasSwitched) return digests[0] === master[0];
  // The assets would make the master trust a key that it has dropped. A restore does that on purpose, to read Secrets.
  if (kind !== "encryption" && master.length === 1 && digests.length > 1) return false;
  return workTogether(digests, master);
}

/** Whether each side accepts the key that the other one uses. */
function workTogether(one: readonly string[], other: readonly string[]): boolean {
  return one.includes(other[0] ?? "") && other.includes(one[0] ?? "");
}

/** Finds the masters that cannot work together with half of the others, or more. */
export function compareMasters(reported: ReportedKeys): KeyMismatch[] {
  return Object.keys(kinds).flatMap((kind) => {
    const all = keysOfKind(reported, kind);
    const masters = all.filter(([, own]) => {
      const conflicts = all.filter(([, other]) => !workTogether(own, other));
      return conflicts.length * 2 >= all.length;
    }).map(([name]) => name);
    return masters.length === 0 ? [] : [{ key: describeKind(kind), masters }];
  });
}

function keysOfKind(reported: ReportedKeys, kind: string): MasterKeys[] {
  return [...reported].map(([name, text]): MasterKeys => {
    const words = text.split(" ").filter((word) => word.startsWith(`${kind}:`));
    return [name, words.map((word) => word.slice(kind.length + 1))];
  }).filter(([, digests]) => digests.length > 0);
}

const kinds: Readonly<Record<string, string>> = {
  "kubernetes": "Kubernetes CA",
  "etcd": "etcd CA",
  "front-proxy": "front proxy CA",
  "service-account": "service account key",
  "encryption": "encryption key",
};

function describeKind(kind: string): string {
  return kinds[kind] ?? kind;
}

/** Says who has the wrong keys, and what to do. @returns undefined if nothing differs */
export function keyMismatchError(
  mismatches: readonly AssetsMismatch[],
  recipients: readonly string[] = [],
): AssetsError | undefined {
  if (mismatches.length === 0) return undefined;
  const keys = mismatches.map(({ key }) => key).join(", ");
  const masters = [...new Set(mismatches.flatMap((mismatch) => mismatch.masters))];
  if (mismatches.every(({ isMinority }) => isMinority)) {
    return new AssetsError(
      `the keys on ${
        quoteAll(masters)
      } are not those of the assets and the other masters; what differs: ${keys}`,
      [
        `remove it: hakube reset DEFINITION ${masters.join(" ")}`,
        `then add it again: hakube install DEFINITION ${masters.join(" ")}`,
      ],
    );
  }
  return new AssetsError(
    `these assets are an old copy; what has been replaced on ${quoteAll(masters)}: ${keys}`,
    [
      newKeysHint(recipients),
      "if the new assets are lost, move these away, then run: hakube assets recover DEFINITION",
      "to see whether the masters agree with each other: hakube status DEFINITION",
    ],
  );
}

/** Says where an old copy of the assets gets the new keys. @param recipients of the definition */
export function newKeysHint(recipients: readonly string[]): string {
  return recipients.length > 0
    ? pullHint
    : "after hakube rotate, you need a new copy: hakube assets import FILE";
}
