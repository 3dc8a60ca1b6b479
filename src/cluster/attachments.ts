import * as z from "zod";
import { output } from "./facts/state_protocol.ts";
import type { LiveCluster } from "./live_cluster.ts";
import { type ClusterFactReader, knownOr, parsed } from "./observation.ts";
import { observe } from "./observe.ts";

/** A VolumeAttachment which says that a disk is attached to a node. */
export interface Attachment {
  readonly name: string;
  /** The name of the PersistentVolume. Without one, it is the name of the attachment. */
  readonly volume: string;
  readonly node: string;
}

/** The names go into a command that users paste, so all that Kubernetes would not accept become `unknown`. */
export function makeAttachment(name: string, volume: string, node: string): Attachment {
  const plain = (text: string): string => /^[a-z\d][a-z\d.-]{0,252}$/.test(text) ? text : "unknown";
  return { name: plain(name), volume: plain(volume || name), node: plain(node) };
}

/** Parses the answer to `attachments`. @returns undefined if the list is incomplete */
export function parseAttachments(text: string): Attachment[] | undefined {
  const lines = text.trimEnd().split("\n");
  if (lines.pop() !== "complete") return undefined;
  return lines.flatMap((line) => {
    const [name = "", volume = "", node = "", isAttached] = line.split("\t");
    return isAttached === "true" ? makeAttachment(name, volume, node) : [];
  });
}

const attachments: ClusterFactReader<Attachment[]> = {
  from: "cluster",
  title: "the attachments of volumes",
  request: "attachments",
  read: async ({ askFor }) =>
    parsed(parseAttachments((await askFor(z.object({ lines: output }), "attachments")).lines)),
};

/** Reads where volumes are attached. A restore must work without the API. @returns undefined if no API server tells */
export async function queryAttachments(cluster: LiveCluster): Promise<Attachment[] | undefined> {
  return knownOr((await observe(cluster, { attachments })).attachments, undefined);
}
