/**
 * The masters remember who has changed which part of the cluster: a value of the definition, a secret, or the membership of
 * a node. They keep that outside of etcd, so that it is readable in an outage, and survives a restore.
 */

import { Buffer } from "node:buffer";
import * as z from "zod";
import { parseJson } from "../formats/read_json.ts";

const parts = z.record(z.string().max(400), z.string().max(12));

const historySchema = z.object({
  clusterId: z.string(),
  /** It grows with each write. */
  revision: z.int().default(0),
  parts,
  /** The oldest is first. */
  changes: z.array(z.object({
    number: z.int(),
    by: z.string().max(200),
    at: z.iso.datetime(),
    /** The start of its `definitionDigest()`; empty if the change did not come from the definition. */
    definition: z.string().max(12),
    /** The IDs that Git gives to the files that were new with it. */
    blobs: z.array(z.string().regex(/^[0-9a-f]{40}$/)).default([]),
    /** The commit from which it was made, if the files were committed. */
    commit: z.string().regex(/^[0-9a-f]{40,64}$/).optional(),
    /** The parts that it has changed, as they were before. */
    before: parts,
  })),
});

export type History = z.infer<typeof historySchema>;

export type PastChange = History["changes"][number];

/** Short checksums of values, by name. An empty one stands for a part that does not exist. */
export type Parts = Readonly<Record<string, string>>;

/** The launcher reports no more than this many characters. */
export const maxHistoryLength = 800_000;
const maxChanges = 200;

/** Finds the newest history of this cluster. A master that was off has an older one. @param texts from the masters */
export function newestHistory(texts: readonly string[], clusterId: string): History {
  const last = ({ changes }: History): number => changes.at(-1)?.number ?? 0;
  return texts
    .flatMap((text) => historySchema.safeParse(parseJson(Buffer.from(text, "base64"))).data ?? [])
    .filter((history) => history.clusterId === clusterId)
    .sort((one, other) => other.revision - one.revision || last(other) - last(one))[0] ??
    { clusterId, revision: 0, parts: {}, changes: [] };
}

/** The values that these parts have in the history, if they are others. */
export function replacedParts(history: History, wanted: Parts): Parts {
  const names = Object.keys(wanted).filter((name) => wanted[name] !== (history.parts[name] ?? ""));
  return Object.fromEntries(names.map((name) => [name, history.parts[name] ?? ""]));
}

/** Gives parts new values. The change is only listed if it names one. */
export function withChange(history: History, wanted: Parts, change: PastChange): History {
  const parts = Object.entries({ ...history.parts, ...wanted }).filter(([, value]) => value !== "");
  const changes = [...history.changes, ...Object.keys(change.before).length > 0 ? [change] : []];
  return { ...history, parts: Object.fromEntries(parts), changes: changes.slice(-maxChanges) };
}

/** Writes a history as one word. If that is too long, the oldest changes are left out. */
export function historyText(history: History): string {
  const text = Buffer.from(JSON.stringify(history)).toString("base64");
  if (text.length <= maxHistoryLength) return text;
  const { changes } = history;
  return historyText({ ...history, changes: changes.slice(1), ...!changes[0] && { parts: {} } });
}
