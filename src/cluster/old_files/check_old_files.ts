import { dirname } from "node:path";
import { keyDigests } from "../../assets/definition_digest.ts";
import { readSeenChanges, writeSeenChanges } from "../../assets/seen_changes.ts";
import { AssetsError } from "../../errors.ts";
import { lastUpdate } from "../../git/last_update.ts";
import type { LiveCluster } from "../live_cluster.ts";
import {
  type ChangeHistory,
  historyText,
  lastNumber,
  newestHistory,
  withChange,
} from "./change_history.ts";
import { findUndoneChanges } from "./undone_changes.ts";

function historyOf({ masters, assets }: LiveCluster): ChangeHistory {
  return newestHistory(masters.map(({ greeting }) => greeting.changes), assets.manifest.clusterId);
}

/**
 * Checks whether the user's files would undo a change that they have not seen.
 * @param path of the definition
 * @returns warnings, where hakube cannot tell old files from a revert
 * @throws AssetsError if they are old
 */
export async function assertCurrentFiles(cluster: LiveCluster, path: string): Promise<string[]> {
  const { spec: { definition }, assets, ports: { files } } = cluster;
  const history = historyOf(cluster);
  if (history.changes.length === 0 || assets.clusterRecord === undefined) return [];
  const updatedAt = await lastUpdate(files, dirname(path));
  const seen = await readSeenChanges(files, assets.directory);
  const undone = findUndoneChanges(history, { digests: keyDigests(definition), seen, updatedAt });
  if (!undone.some(({ isCertain }) => isCertain)) {
    return undone.map(({ text }) =>
      `${text}, and this plan may undo that; if you do not mean to, get the current files`
    );
  }
  throw new AssetsError(
    `your files are older than the last change of "${definition.clusterName}", and would undo it`,
    [
      ...undone.map(({ text }) => text),
      updatedAt === undefined
        ? "get the current files from that person, or with: git pull"
        : "get the current files: git pull",
      "to undo the change on purpose, add --allow-old-files",
    ],
  );
}

/**
 * Tells all masters with which files the cluster changes, and notes that this copy knows that.
 * @param hasStages without them, the masters stay as they are
 */
export async function rememberChange(cluster: LiveCluster, hasStages: boolean): Promise<void> {
  const { spec, assets, masters, startedBy, ports: { files, clock } } = cluster;
  const before = historyOf(cluster);
  const history = withChange(before, spec.definition, startedBy, clock.now());
  if (!hasStages && history !== before) return;
  const { clusterId } = history;
  await writeSeenChanges(files, assets.directory, {
    clusterId,
    number: lastNumber(history),
    definitions: [],
  });
  const text = historyText(history);
  const behind = hasStages ? masters.filter(({ greeting }) => greeting.changes !== text) : [];
  await Promise.all(behind.map((master) => master.remember(text)));
}
