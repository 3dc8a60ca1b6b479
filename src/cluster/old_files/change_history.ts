/** This folder recognizes files that lack the change of a colleague, so that they do not undo it. */

import { Buffer } from "node:buffer";
import { z } from "zod";
import { definitionDigest, keyDigests } from "../../assets/definition_digest.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { parseJson } from "../../formats/read_json.ts";

/**
 * This folder keeps an old copy of the files from undoing a colleague's change. The masters remember who has changed
 * which key of the definition. They keep that outside of etcd, so that it is readable in an outage, and survives a restore.
 */

const digests = z.record(z.string().max(100), z.string().max(12));

const historySchema = z.object({
  clusterId: z.string(),
  /** The `keyDigests()` of the last change. */
  parts: digests,
  /** The oldest is first. */
  changes: z.array(z.object({
    number: z.int(),
    by: z.string().max(200),
    at: z.iso.datetime(),
    /** The start of its `definitionDigest()`. */
    definition: z.string().length(12),
    /** The keys that it has changed, each with its checksum before. That is empty for a key that did not exist. */
    before: digests,
  })),
});

export type ChangeHistory = z.infer<typeof historySchema>;

export type PastChange = ChangeHistory["changes"][number];

/** The launcher reports no more than this many characters. */
const maxLength = 30_000;
const maxChanges = 50;

/** Finds the newest history of this cluster. A master that was off has an older one. @param texts from the masters */
export function newestHistory(texts: readonly string[], clusterId: string): ChangeHistory {
  return texts.flatMap((text) =>
    historySchema.safeParse(parseJson(Buffer.from(text, "base64"))).data ?? []
  )
    .filter((history) => history.clusterId === clusterId)
    .reduce((one, other) => lastNumber(other) > lastNumber(one) ? other : one, {
      clusterId,
      parts: {},
      changes: [],
    });
}

/** Changes count from 1. */
export function lastNumber({ changes }: ChangeHistory): number {
  return changes.at(-1)?.number ?? 0;
}

/** Names the keys in which these checksums differ from the last change. */
export function differingKeys(history: ChangeHistory, parts: ChangeHistory["parts"]): string[] {
  return Object.keys({ ...history.parts, ...parts }).filter((key) =>
    history.parts[key] !== parts[key]
  );
}

/** Adds a change, unless the last one had the same files. */
export function withChange(
  history: ChangeHistory,
  definition: ClusterDefinition,
  by: string,
  at: Date,
): ChangeHistory {
  const parts = keyDigests(definition);
  const before = differingKeys(history, parts).map((key) => [key, history.parts[key] ?? ""]);
  if (before.length === 0) return history;
  const change: PastChange = {
    number: lastNumber(history) + 1,
    by,
    at: at.toISOString(),
    definition: definitionDigest(definition).slice(0, 12),
    before: Object.fromEntries(before),
  };
  return { ...history, parts, changes: [...history.changes, change].slice(-maxChanges) };
}

/** Writes a history as one word. If that is too long, the oldest changes are left out. */
export function historyText(history: ChangeHistory): string {
  const text = Buffer.from(JSON.stringify(history)).toString("base64");
  if (text.length <= maxLength) return text;
  return history.changes.length === 0
    ? ""
    : historyText({ ...history, changes: history.changes.slice(1) });
}
