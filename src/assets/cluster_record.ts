import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as z from "zod";
import type { Versions } from "../definition/cluster_definition.ts";
import { AssetsError } from "../errors.ts";
import { parseJson } from "../formats/read_json.ts";
import type { Files, Ports } from "../ports.ts";
import { assetPaths } from "../spec/spec.ts";
import { hakubeVersion } from "../version.ts";
import { publicMode } from "./asset_inventory.ts";
import { waitForAssetsLock } from "./assets_lock.ts";
import type { ClusterSettings, RecordedSettings } from "./cluster_settings.ts";
import { assertNotNewer, versionsOf, versionsSchema } from "./versions.ts";

const revision = z.string().regex(/^\d+$/);

const settingsSchema: z.ZodType<ClusterSettings> = z.record(z.string(), z.json());

/** The format that this hakube writes. Format 1 has no `formatVersion`. */
const recordFormat = 2;

/** The stages of `hakube assets recover`, in their order. */
export const recoveryStageNames = [
  "assets",
  "snapshot",
  "trust",
  "certificates",
  "old-cas",
] as const;

export type RecoveryStageName = (typeof recoveryStageNames)[number];

const lastUpgradeSchema = z.looseObject({
  from: versionsSchema,
  /** After a rollback, these are the same as `from`. */
  to: versionsSchema,
  /** The last snapshot from before a master got a new minor release, and what identifies the masters and CAs of that time. */
  snapshot: z.looseObject({
    name: z.string().regex(/^[\w.-]+$/),
    sha256: z.string().regex(/^[0-9a-f]{64}$/),
    takenAt: z.iso.datetime().optional(),
    masters: z.array(z.string()),
    etcdClusterId: z.string(),
    members: z.array(z.string()),
    cas: z.string(),
  }).optional(),
  /** Then the upgrade of the remaining workers restarts nothing on the masters. */
  hasRenewedMasters: z.boolean().optional(),
  /** The last node of a command, until the check after it has passed. */
  unchecked: z.string().regex(/^[a-z\d.-]+$/).optional(),
});

/** The last upgrade that has begun. `hakube rollback` takes it back. */
export type LastUpgrade = Readonly<z.infer<typeof lastUpgradeSchema>>;

const clusterRecordSchema = z.looseObject({
  /** The hakube that created or adopted the cluster. Only `src/earlier/` reads it. */
  createdWith: z.string().optional(),
  clusterName: z.string(),
  clusterId: z.string(),
  etcdClusterId: z.string(),
  initialisedAt: z.string(),
  initialisedBy: z.string(),
  /** etcd's revision after the last restore. On masters without data, the next restore starts above it. */
  etcdRevision: revision.optional(),
  /** The revision that an interrupted restore has reached. `convertAssets()` takes it into `etcdRevision`. */
  unfinishedRestore: z.looseObject({ etcdRevision: revision }).optional(),
  /** What was installed, or the target of the last upgrade that all masters have. These are the defaults for the definition. */
  versions: versionsSchema.optional(),
  lastUpgrade: lastUpgradeSchema.optional(),
  /** Recorded once a control plane runs with them. */
  settings: settingsSchema.optional(),
  /** What `hakube apply` was changing the settings to when it was interrupted. Some nodes may have them. */
  unfinished: z.array(settingsSchema).optional(),
  /**
   * Present while `hakube apply` turns on the encryption of Secrets. `accepted`: masters can read encrypted Secrets, but
   * do not write them yet. `used`: they encrypt what they write.
   */
  encryption: z.enum(["accepted", "used"]).optional(),
  /** The taints that definitions have given to each node. `hakube apply` removes no others. */
  taints: z.record(z.string(), z.array(z.string())).optional(),
  /** What an earlier release has set only once, and what therefore stays as it is in the cluster. */
  inherited: z.looseObject({
    /** By node: the taints of the definition that the user has not changed since, as arguments of `kubectl taint`. */
    taints: z.record(z.string(), z.array(z.string())),
    /** Whether the settings of Kubernetes may still have changes by hand from that time. */
    settings: z.boolean(),
  }).optional(),
  /** What has to be updated in the data of a restore, because the cluster has changed since the snapshot. */
  repairs: z.array(z.string()).optional(),
  /** The nodes that were removed. They stay out until someone names them, also after a restore. */
  removedNodes: z.array(z.string().regex(/^[a-z\d.-]+$/)).optional(),
  /** Then hakube looks for add-ons in the cluster, even if the definition has none any more. */
  hasHadAddons: z.literal(true).optional(),
  /** The user has let hakube add rules to the firewalls, so `hakube apply` keeps them complete. */
  opensFirewall: z.literal(true).optional(),
  /** The stage with which `hakube assets recover` continues. */
  recovery: z.enum(recoveryStageNames).optional(),
  /** SHA-256 of the Kubernetes CAs at each recovery. They identify snapshots that have the ID of the lost assets. */
  recoveredCAs: z.array(z.string()).optional(),
});

/** `cluster.json`: records that a cluster was created from these assets, when (ISO 8601), and its etcd cluster ID. */
export type ClusterRecord = Readonly<z.infer<typeof clusterRecordSchema>>;

/**
 * Reads the cluster record of an assets directory.
 * @returns undefined if no cluster was created from these assets yet
 * @throws AssetsError if the file is damaged
 */
export async function readClusterRecord(
  files: Pick<Files, "read">,
  directory: string,
): Promise<ClusterRecord | undefined> {
  const path = join(directory, assetPaths.cluster);
  const bytes = await files.read(path);
  return bytes === undefined ? undefined : parseClusterRecord(bytes, path);
}

/**
 * Parses a cluster record.
 * @param path for error messages
 * @throws AssetsError if it is damaged, or from a newer hakube
 */
export function parseClusterRecord(bytes: Uint8Array, path: string): ClusterRecord {
  const document = parseJson(bytes);
  assertNotNewer(document, recordFormat, path);
  const record = clusterRecordSchema.safeParse(document);
  if (record.success) return record.data;
  throw new AssetsError(`${path} is damaged`, [
    "restore it from a backup; do not delete it, because it protects the secrets of an existing cluster",
  ], { cause: record.error });
}

/**
 * Records the new etcd cluster ID and revision after a restore.
 * @param before the record from the start of the restore
 * @throws AssetsError if the record has changed since then
 */
export async function replaceEtcdCluster(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
  before: ClusterRecord,
  after: { readonly etcdClusterId: string; readonly etcdRevision: string },
): Promise<void> {
  await updateRecord(ports, directory, before, after, [
    "check whether another user has restored a snapshot in the meantime",
    `if not, set "etcdClusterId" in the file to "${after.etcdClusterId}"`,
  ]);
}

/**
 * Records the revision that an unfinished restore has reached, because clients may have seen it.
 * @param before the record from the start of the restore
 * @throws AssetsError if the record has changed since then
 */
export async function recordEtcdRevision(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
  before: ClusterRecord,
  etcdRevision: string,
): Promise<void> {
  await updateRecord(ports, directory, before, { etcdRevision }, [
    "another user has restored a snapshot in the meantime; check the cluster: hakube status DEFINITION",
  ]);
}

async function updateRecord(
  { files, clock }: Pick<Ports, "files" | "clock">,
  directory: string,
  before: ClusterRecord,
  change: Partial<ClusterRecord>,
  hints: readonly string[],
): Promise<void> {
  await using _lock = await waitForAssetsLock(files, directory, clock);
  const path = join(directory, assetPaths.cluster);
  const current = await readClusterRecord(files, directory);
  if (current?.clusterId !== before.clusterId || current.etcdClusterId !== before.etcdClusterId) {
    throw new AssetsError(`${path} has changed since the restore started`, hints);
  }
  await replaceRecord(files, directory, { ...current, ...change });
}

/** Writes the record. The caller must hold the lock. */
export async function replaceRecord(
  files: Files,
  directory: string,
  record: object,
): Promise<void> {
  const path = join(directory, assetPaths.cluster);
  await files.writeAtomically(path, recordBytes(record), publicMode);
  await files.syncDirectory(directory);
}

function recordBytes(record: object): Uint8Array {
  const header = { formatVersion: recordFormat, hakubeVersion };
  // Once for its place at the top, and once for its values.
  const document = { ...header, ...record, ...header };
  return new TextEncoder().encode(`${JSON.stringify(document, undefined, 2)}\n`);
}

/**
 * Writes the record when a new cluster exists. An existing record is kept. Waits if a `render` is running.
 * @throws AssetsError if there is a record of another cluster
 */
export async function writeClusterRecord(
  { files, clock }: Pick<Ports, "files" | "clock">,
  directory: string,
  record: ClusterRecord,
): Promise<void> {
  await using _lock = await waitForAssetsLock(files, directory, clock);
  const path = join(directory, assetPaths.cluster);
  const bytes = recordBytes({ ...record, createdWith: hakubeVersion });
  if (await files.createNew(path, bytes, publicMode)) {
    return await files.syncDirectory(directory);
  }
  const existing = await readClusterRecord(files, directory);
  if (existing?.etcdClusterId === record.etcdClusterId) return;
  throw new AssetsError(
    `${path} belongs to etcd cluster ${existing?.etcdClusterId}, not ${record.etcdClusterId}`,
    [
      "these assets are in use by another cluster; render into another directory: " +
      "hakube render --assets-dir DIRECTORY DEFINITION",
    ],
  );
}

/** Changes the record, if there is one. @param change returns the fields to replace */
export async function amendRecord(
  { files, clock }: Pick<Ports, "files" | "clock">,
  directory: string,
  change: (record: ClusterRecord) => Partial<ClusterRecord> | undefined,
): Promise<void> {
  await using _lock = await waitForAssetsLock(files, directory, clock);
  const record = await readClusterRecord(files, directory);
  const fields = record && change(record);
  if (fields !== undefined) await replaceRecord(files, directory, { ...record, ...fields });
}

/**
 * Records the settings that the cluster was created with. Settings that are already recorded are kept.
 * @throws AssetsError if the record is damaged
 */
export async function recordSettings(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
  settings: ClusterSettings,
): Promise<void> {
  await amendRecord(ports, directory, (record) => record.settings ? undefined : { settings });
}

/** Records the versions that the nodes have. */
export async function recordVersions(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
  versions: Versions,
): Promise<void> {
  await amendRecord(ports, directory, (record) => {
    const changed = { ...record.versions, ...versionsOf(versions) };
    return isDeepStrictEqual(changed, record.versions) ? undefined : { versions: changed };
  });
}

/** Records the settings that `hakube apply` gives to the cluster, and how far it is with the encryption of Secrets. */
export async function replaceSettings(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
  { settings, unfinished, encryption }: RecordedSettings & Pick<ClusterRecord, "encryption">,
): Promise<void> {
  await amendRecord(ports, directory, () => ({
    settings,
    unfinished: unfinished && [...unfinished],
    encryption,
  }));
}

/**
 * Records what has to be updated in restored data.
 * @param stored the settings that the restore brings back, if `hakube apply` has to replace them
 */
export async function recordRepairs(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
  repairs: readonly string[],
  stored?: ClusterSettings,
): Promise<void> {
  await amendRecord(ports, directory, (record) => ({
    repairs: repairs.length === 0 ? undefined : [...repairs],
    ...(stored === undefined ? {} : { unfinished: [...record.unfinished ?? [], stored] }),
  }));
}

/** Changes the list of the removed nodes. */
export async function recordRemovedNodes(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
  change: (names: readonly string[]) => readonly string[],
): Promise<void> {
  await amendRecord(ports, directory, ({ removedNodes = [] }) => {
    const names = [...new Set(change(removedNodes))].sort();
    if (isDeepStrictEqual(names, removedNodes)) return undefined;
    return { removedNodes: names.length === 0 ? undefined : names };
  });
}

/** Records that the cluster may have add-ons from now on. */
export async function recordAddons(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
): Promise<void> {
  await amendRecord(
    ports,
    directory,
    ({ hasHadAddons }) => hasHadAddons ? undefined : { hasHadAddons: true },
  );
}

/** Records that hakube may add rules to the firewalls of the nodes. */
export async function recordOpenFirewall(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
): Promise<void> {
  await amendRecord(
    ports,
    directory,
    ({ opensFirewall }) => opensFirewall ? undefined : { opensFirewall: true },
  );
}

/** Whether a recovery has put CAs into the assets that some masters may not trust yet. */
export function hasUntrustedCAs(record: ClusterRecord | undefined): boolean {
  return record?.recovery !== undefined &&
    recoveryStageNames.indexOf(record.recovery) <= recoveryStageNames.indexOf("trust");
}

/** Records that all masters have restarted with the CAs of the assets, which an unfinished recovery waits for. */
export async function recordTrustedCAs(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
): Promise<void> {
  await amendRecord(
    ports,
    directory,
    (record) => hasUntrustedCAs(record) ? { recovery: "certificates" } : undefined,
  );
}

/**
 * Whether API servers encrypt the Secrets that they write. While encryption is being turned on, all masters must be able
 * to read encrypted Secrets first.
 * @param record undefined for a new cluster
 */
export function encryptsSecrets(
  record: Pick<ClusterRecord, "settings" | "encryption"> | undefined,
): boolean {
  return record?.settings?.["encryptionAtRest"] !== false && record?.encryption !== "accepted";
}

/** Formats a time for the name of a file: `20261128t093000`. */
export function timeForName(time: Date): string {
  return time.toISOString().replaceAll(/[-:]|\.\d+Z/g, "").toLowerCase();
}

/**
 * Renames the record after its cluster was deleted, so that a new cluster can be created from the same assets.
 * @returns the new name, which contains the time; undefined if there was no record
 */
export async function retireClusterRecord(
  { files, clock }: Pick<Ports, "files" | "clock">,
  directory: string,
): Promise<string | undefined> {
  await using _lock = await waitForAssetsLock(files, directory, clock);
  const path = join(directory, assetPaths.cluster);
  const bytes = await files.read(path);
  if (bytes === undefined) return undefined;
  const name = `cluster-until-${timeForName(clock.now())}.json`;
  await files.writeAtomically(join(directory, name), bytes, publicMode);
  await files.remove(path);
  await files.syncDirectory(directory);
  return name;
}
