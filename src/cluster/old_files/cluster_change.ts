/** This folder keeps an old copy of the files from undoing a colleague's change. It reads and writes the history. */

import { join } from "node:path";
import { definitionDigest } from "../../assets/definition_digest.ts";
import { readSeenChanges, writeSeenChanges } from "../../assets/seen_changes.ts";
import type { Git } from "../../ports.ts";
import type { ChangeLock } from "../../runs/change_lock.ts";
import {
  type History,
  type Parts,
  type PastChange,
  replacedParts,
  withChange,
} from "../../runs/history.ts";
import { assetPaths } from "../../spec/spec.ts";
import type { LiveCluster } from "../live_cluster.ts";
import { membershipOf } from "../removed_nodes.ts";
import { blobsOf, CopyInGit } from "./copy_in_git.ts";
import { definitionParts, namedParts } from "./definition_parts.ts";
import { changeId } from "./undone_changes.ts";

/** What one command does to the parts of the history. */
export interface Change {
  /** Of the definition; undefined if the command does not apply it. */
  readonly path: string | undefined;
  /** Names of the nodes that it removes. */
  readonly leaving: readonly string[];
  /** Names of the removed nodes that may be in the cluster again, also of those that it removes itself. */
  readonly returning: readonly string[];
}

/** The values that a change gives to the parts of the history. */
function partsOf(cluster: LiveCluster, { path, leaving, returning }: Change): Parts {
  const { spec, runs, removedNodes } = cluster;
  return {
    ...path !== undefined && definitionParts(spec.definition, runs.secretGuard.history),
    // A removal counts only when it has ended. But an earlier return must not outlast it.
    ...memberships(leaving, ""),
    ...memberships(removedNodes, "removed"),
    ...memberships(returning, "returned"),
  };
}

function memberships(nodes: readonly string[], state: "removed" | "returned" | ""): Parts {
  return Object.fromEntries(nodes.map((name) => [membershipOf(name), state]));
}

/**
 * Tells the masters about a change before it starts, and notes that this copy has made it.
 * @param hasStages without them, the masters are only told if the definition has changed
 * @returns a function that adds the secrets of the runs so far, and the nodes that they have removed
 */
export async function recordChange(
  cluster: LiveCluster,
  change: Change,
  lock: ChangeLock,
  git: Git,
  hasStages: boolean,
): Promise<() => Promise<void>> {
  const { history, sent } = cluster.runs.secretGuard;
  const all = partsOf(cluster, change);
  const entry = await noteChange(cluster, change, namedParts(history, all), git);
  if (hasStages || Object.keys(entry.before).length > 0) {
    const started = withChange(history, all, entry);
    await lock.write(started, removedMasters(cluster, started));
  }
  let written = "{}";
  return async () => {
    const secrets: Parts = Object.assign({}, ...sent.values());
    const recorded = cluster.assets.clusterRecord?.removedNodes ?? [];
    const gone = memberships(change.leaving.filter((name) => recorded.includes(name)), "removed");
    const added = { ...secrets, ...gone };
    if (written === JSON.stringify(added)) return;
    written = JSON.stringify(added);
    // The first value of a secret replaces nothing, but a rotation can replace it in the same command.
    const parts = Object.assign({}, ...[...sent.values()].reverse(), history.parts);
    const before = { ...entry.before, ...replacedParts({ ...history, parts }, secrets) };
    const withSecrets = withChange(history, { ...all, ...added }, { ...entry, before });
    await lock.write(withSecrets, [...change.leaving, ...removedMasters(cluster, withSecrets)]);
  };
}

/**
 * Names the masters that a reset has emptied. They still answer while the definition lists them, but must not get files of the
 * cluster again. The history alone cannot tell, because earlier releases count a master as removed if its reset has failed.
 */
function removedMasters({ masters }: LiveCluster, { parts }: History): string[] {
  // A reset of the whole cluster deletes every copy of the history, so none is left that names them.
  const isForgotten = Object.keys(parts).length === 0;
  return masters.filter(({ greeting }) => !greeting.joined && !greeting.etcdData)
    .map(({ node }) => node.nodeName)
    .filter((name) => isForgotten || parts[membershipOf(name)] === "removed");
}

async function noteChange(
  cluster: LiveCluster,
  { path }: Change,
  before: Parts,
  git: Git,
): Promise<PastChange> {
  const { spec, assets: { directory }, startedBy: by, ports: { files, clock } } = cluster;
  const ports = { files, git };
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
  const tracked = path === undefined ? undefined : await CopyInGit.find({ path, directory, ports });
  const origin = { definition, blobs, commit: await tracked?.commit() };
  const entry = { number: last + 1, by, at: clock.now().toISOString(), ...origin, before };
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
