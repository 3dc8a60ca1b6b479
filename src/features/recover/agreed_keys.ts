import { pemEntries } from "../../assets/accepted_keys.ts";
import { formatEncryptionKeys } from "../../assets/encryption_keys.ts";
import { newSecretPath } from "../../assets/new_secrets.ts";
import { PreconditionError } from "../../errors.ts";
import type { EncryptionKey } from "../../spec/secret_documents.ts";
import { assetPaths, type CAName } from "../../spec/spec.ts";
import { quoteAll } from "../../text.ts";
import type { MasterKeys, SigningKey } from "./master_keys.ts";

/** The keys with which all masters can work. */
export interface AgreedKeys {
  /** By their path in the assets. They include the `.new` files of unfinished rotations, so that these can continue. */
  readonly files: ReadonlyMap<string, string>;
  /** The certificates that masters trust, for the CAs whose keys are lost. */
  readonly lostCAs: Readonly<Partial<Record<CAName, string>>>;
}

/**
 * Combines the keys of the masters. They may only differ as two neighboring states of a rotation do. A majority does not
 * decide, because the data in etcd may need the key of the minority.
 * @throws PreconditionError if they differ in any other way
 */
export function agreeOnKeys(masters: readonly MasterKeys[]): AgreedKeys {
  assertAgreement(masters);
  const { kubernetesCAKey, kubernetesCA, serviceAccountKey, serviceAccountPublicKey } = assetPaths;
  const all = (kind: "etcdCAs" | "frontProxyCAs"): string =>
    [...new Set(masters.flatMap((master) => master[kind]).map((pem) => `${pem.trim()}\n`))].join(
      "",
    );
  return {
    files: new Map([
      ...signingFiles(masters.map((one) => one.kubernetes), kubernetesCAKey, kubernetesCA),
      ...signingFiles(
        masters.map((one) => one.serviceAccount),
        serviceAccountKey,
        serviceAccountPublicKey,
      ),
      ...encryptionFiles(masters.map((one) => one.encryptionKeys)),
    ]),
    lostCAs: { "etcd": all("etcdCAs"), "front-proxy": all("frontProxyCAs") },
  };
}

type Entries = readonly string[];

/** Whether one master can work with another. */
type Fit = (own: Entries, other: Entries) => boolean;

const isAccepted: Fit = ([used = ""], other) => other.includes(used);

/** In an earlier recovery that did not finish, the first CA may not be in use yet. */
const overlaps: Fit = (own, other) => own.some((entry) => other.includes(entry));

/** Secrets name their key, so a name must mean the same everywhere. */
const decrypts: Fit = (own, other) => {
  const all = [...new Set([...own, ...other])];
  return isAccepted(own, other) &&
    new Set(all.map((line) => line.split(" ")[0])).size === all.length;
};

const kinds: readonly (readonly [string, (master: MasterKeys) => Entries, Fit])[] = [
  ["Kubernetes CA", ({ kubernetes }) => pemEntries(kubernetes.accepted), isAccepted],
  ["service account key", ({ serviceAccount }) => pemEntries(serviceAccount.accepted), isAccepted],
  ["etcd CA", ({ etcdCAs }) => etcdCAs.flatMap(pemEntries), overlaps],
  ["front proxy CA", ({ frontProxyCAs }) => frontProxyCAs.flatMap(pemEntries), overlaps],
  [
    "encryption key",
    ({ encryptionKeys }) => encryptionKeys.map((key) => formatEncryptionKeys([key])),
    decrypts,
  ],
];

function assertAgreement(masters: readonly MasterKeys[]): void {
  const problems = kinds.flatMap(([kind, entriesOf, fits]) => {
    // While encryption is being turned on, only some masters have a key.
    const holders = masters.filter((master) => entriesOf(master).length > 0);
    const lists = holders.map(entriesOf);
    if (lists.every((own) => lists.every((other) => fits(own, other)))) return [];
    const groups = [...Map.groupBy(holders, (master) => entriesOf(master).join()).values()];
    return `${kind}: one on ${
      groups.map((group) => quoteAll(group.map(({ name }) => name))).join(", another on ")
    }`;
  });
  if (problems.length === 0) return;
  throw new PreconditionError("the masters have different keys, so hakube takes none of them", [
    ...problems,
    "if a machine belongs to another cluster, correct its address in the definition",
    "if a master has wrong keys, switch it off, then run: hakube assets recover DEFINITION --keys-only",
  ]);
}

/** Takes the latest state of a rotation whose key a master has, because a rotation cannot go back. */
function signingFiles(
  found: readonly SigningKey[],
  keyPath: string,
  acceptedPath: string,
): [string, string][] {
  const newKey = found.find(({ isRotating }) => isRotating)?.key;
  const { key, accepted, unused = "" } = found.filter(({ key }) => key === (newKey ?? key))
    .reduce((one, other) => other.accepted.length < one.accepted.length ? other : one);
  const files: [string, string][] = [[keyPath, key], [acceptedPath, accepted.replace(unused, "")]];
  return newKey === undefined ? files : [...files, [newSecretPath(keyPath), newKey]];
}

/** Keeps every key that any master has, because Secrets may still need it. */
function encryptionFiles(lists: readonly (readonly EncryptionKey[])[]): [string, string][] {
  const number = ({ name }: EncryptionKey): number => Number(name.replace("key", ""));
  const newest = (keys: readonly EncryptionKey[]): EncryptionKey[] =>
    keys.toSorted((one, other) => number(other) - number(one)).slice(0, 1);
  const used = newest(lists.flatMap((keys) => keys.slice(0, 1)));
  const all = [...new Map([...used, ...lists.flat()].map((key) => [key.name, key])).values()];
  const path = assetPaths.encryptionKey;
  if (all.length === 0) return [];
  const files: [string, string][] = [[path, formatEncryptionKeys(all)]];
  return all.length === 1
    ? files
    : [...files, [newSecretPath(path), formatEncryptionKeys(newest(all))]];
}
