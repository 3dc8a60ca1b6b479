/** This folder keeps an old copy of the files from undoing a colleague's change. It reads and writes the history. */

import { Buffer } from "node:buffer";
import { join } from "node:path";
import { definitionDigest } from "../../assets/definition_digest.ts";
import { readSeenChanges, writeSeenChanges } from "../../assets/seen_changes.ts";
import { AssetsError } from "../../errors.ts";
import { blobId, findObjects } from "../../git/objects.ts";
import type { Files } from "../../ports.ts";
import type { ChangeLock } from "../../runs/change_lock.ts";
import {
  type History,
  type Parts,
  type PastChange,
  replacedParts,
  withChange,
} from "../../runs/history.ts";
import { assetPaths } from "../../spec/spec.ts";
import { listNames } from "../../text.ts";
import type { LiveCluster } from "../live_cluster.ts";
import { definitionParts, namedParts } from "./definition_parts.ts";
import { changeId, findUndoneChanges, type UndoneChange } from "./undone_changes.ts";

/** What one command does to the parts of the history. */
export interface Change {
  /** Of the definition; undefined if the command does not apply it. */
  readonly path: string | undefined;
  /** Whether each of these nodes joins or leaves, by name. */
  readonly members: ReadonlyMap<string, "join" | "leave">;
}

/** A copy of the files, and the history of its cluster. */
export interface ComparedCopy {
  /** Of the definition. */
  readonly path: string;
  /** Of the assets. */
  readonly directory: string;
  readonly files: Files;
  readonly history: History;
  readonly environment: (name: string) => string | undefined;
}

/** The values that a change gives to the parts of the history. */
export function partsOf({ spec, runs }: LiveCluster, { path, members }: Change): Parts {
  const nodes = [...members].map((
    [name, kind],
  ) => [membershipOf(name), kind === "leave" ? "removed" : ""]);
  return {
    ...path !== undefined && definitionParts(spec.definition, runs.secretGuard.history),
    ...Object.fromEntries(nodes),
  };
}

/** Git can store a file with other line endings. It has no definition that comes from standard input. */
async function blobsOf(files: Files, path: string | undefined): Promise<string[]> {
  const content = path === undefined || path === "-" ? undefined : await files.read(path);
  if (content === undefined) return [];
  const plain = Buffer.from(content).toString("latin1").replaceAll("\r\n", "\n");
  return [...new Set([blobId(content), blobId(Buffer.from(plain, "latin1"))])];
}

/** Finds the changes from other copies of the files that these values would undo or overwrite. */
export async function findUndone(copy: ComparedCopy, all: Parts): Promise<UndoneChange[]> {
  const { path, directory, files, history, environment } = copy;
  const isJob = !["", "false"].includes(environment("CI") ?? "");
  const differing = Object.keys(replacedParts(history, all));
  if (differing.length === 0) return [];
  const own = await blobsOf(files, path);
  const ids = [...own, ...history.changes.flatMap(({ blobs }) => blobs)];
  const git = await findObjects(files, path === "-" ? directory : path, ids);
  const seen = await readSeenChanges(files, directory);
  const wanted = Object.fromEntries(differing.map((name) => [name, all[name] ?? ""]));
  const isCommitted = own.some((id) => git.found.has(id));
  return findUndoneChanges(history.changes, wanted, { seen, git, isCommitted, isJob });
}

/** Says who has changed what, and when. */
export function describeUndone({ by, at, parts }: UndoneChange): string {
  const names = listNames(parts, 6);
  return `${by} has changed ${names}, on ${at.slice(0, 10)} at ${at.slice(11, 16)} UTC`;
}

/** What to do about files that lack a change. */
export const getFilesHint =
  "get the current files from that person, or after their push with: git pull";

/** @throws AssetsError if the user's files lack one of these changes */
export function assertCurrentFiles(undone: readonly UndoneChange[], clusterName: string): void {
  const lacking = undone.filter(({ isLacking }) => isLacking);
  if (lacking.length === 0) return;
  throw new AssetsError(
    `your files are older than the last change of "${clusterName}", and would undo it`,
    [
      ...lacking.map(describeUndone),
      getFilesHint,
      "to undo the change on purpose, add --allow-old-files",
    ],
  );
}

/**
 * Tells the masters about a change before it starts, and notes that this copy has made it.
 * @param hasStages without them, the masters are only told if the definition has changed
 * @returns a function that adds the secrets of the runs so far
 */
export async function recordChange(
  cluster: LiveCluster,
  change: Change,
  lock: ChangeLock,
  hasStages: boolean,
): Promise<() => Promise<void>> {
  const { history, sent } = cluster.runs.secretGuard;
  const all = partsOf(cluster, change);
  const entry = await noteChange(cluster, change, namedParts(history, all));
  const leaving = [...change.members].flatMap(([name, kind]) => kind === "leave" ? [name] : []);
  if (hasStages || Object.keys(entry.before).length > 0) {
    const started = withChange(history, all, entry);
    await lock.write(started, removedMasters(cluster, started));
  }
  let written = "{}";
  return async () => {
    const secrets: Parts = Object.assign({}, ...sent.values());
    if (written === JSON.stringify(secrets)) return;
    written = JSON.stringify(secrets);
    // The first value of a secret replaces nothing, but a rotation can replace it in the same command.
    const parts = Object.assign({}, ...[...sent.values()].reverse(), history.parts);
    const before = { ...entry.before, ...replacedParts({ ...history, parts }, secrets) };
    const withSecrets = withChange(history, { ...all, ...secrets }, { ...entry, before });
    await lock.write(withSecrets, [...leaving, ...removedMasters(cluster, withSecrets)]);
  };
}

/**
 * Names the masters that a reset has emptied. They still answer while the definition lists them, but must not get files of the
 * cluster again. The history alone cannot tell, because it also counts a master as removed if its reset has failed.
 */
function removedMasters({ masters }: LiveCluster, { parts }: History): string[] {
  // A reset of the whole cluster deletes every copy of the history, so none is left that names them.
  const isForgotten = Object.keys(parts).length === 0;
  return masters.filter(({ greeting }) => !greeting.joined && !greeting.etcdData)
    .map(({ node }) => node.nodeName)
    .filter((name) => isForgotten || parts[membershipOf(name)] === "removed");
}

function membershipOf(node: string): string {
  return `membership of ${node}`;
}

async function noteChange(
  cluster: LiveCluster,
  { path }: Change,
  before: Parts,
): Promise<PastChange> {
  const { spec, assets: { directory }, startedBy: by, ports: { files, clock } } = cluster;
  const { clusterId, changes } = cluster.runs.secretGuard.history;
  const seen = await readSeenChanges(files, directory) ?? { clusterId, definitions: [], own: [] };
  const isNew = (id: string): boolean => !changes.some(({ blobs }) => blobs.includes(id));
  const blobs = (await blobsOf(files, path)).filter(isNew);
  // The manifest changes with each file that the definition names. But a job may never commit it.
  if (path !== undefined && (blobs.length > 0 || seen.number !== undefined)) {
    blobs.push(...(await blobsOf(files, join(directory, assetPaths.manifest))).filter(isNew));
  }
  // Masters that were all rebuilt have lost their history, but the copies still have its numbers.
  const last = Math.max(changes.at(-1)?.number ?? 0, seen.number ?? 0);
  const definition = path === undefined ? "" : definitionDigest(spec.definition).slice(0, 12);
  const entry = { number: last + 1, by, at: clock.now().toISOString(), definition, blobs, before };
  const made = Object.keys(before).length > 0 ? [changeId(entry)] : [];
  const own = [...seen.own.filter((id) => changes.some((one) => changeId(one) === id)), ...made];
  const known = path === undefined
    ? seen
    : { clusterId, number: last + made.length, definitions: [] };
  if (path !== undefined || made.length > 0) {
    await writeSeenChanges(files, directory, { ...known, own });
  }
  return entry;
}
