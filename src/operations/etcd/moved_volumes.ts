/**
 * A restore takes back what Kubernetes knows about its disks, but not the disks themselves. The attacher of CSI skips an
 * attachment that is marked as attached, so a pod then waits for a disk that is on another node.
 */

import * as z from "zod";
import type { Attachment } from "../../cluster/attachments.ts";
import { linesIf } from "../../text.ts";

const movedVolume = z.object({
  volume: z.string().describe("Name of the PersistentVolume."),
  nodesInSnapshot: z.array(z.string()).describe("Nodes to which the snapshot has it attached."),
  nodesNow: z.array(z.string()).optional().describe(
    "Nodes to which it is attached. Absent if hakube cannot tell.",
  ),
  staleAttachments: z.array(z.string()).describe(
    "VolumeAttachments of the snapshot that are wrong, or that hakube cannot compare.",
  ),
});

export type MovedVolume = z.infer<typeof movedVolume>;

/** The field of a plan that restores a snapshot. */
export const movedVolumesField = {
  movedVolumes: z.array(movedVolume).optional().describe(
    "Volumes that are attached elsewhere than the snapshot says. Absent if hakube cannot read the snapshot, or restores none.",
  ),
};

/** Compares the attachments of a snapshot with those of today. @param today undefined if they are unknown */
export function findMovedVolumes(
  stored: readonly Attachment[],
  today: readonly Attachment[] | undefined,
): MovedVolume[] {
  const [then, now] = [stored, today ?? []].map((all) => Map.groupBy(all, ({ volume }) => volume));
  const volumes = new Set([...stored, ...today ?? []].map(({ volume }) => volume));
  return [...volumes].sort().flatMap((volume) => {
    const nodesOf = (all: readonly Attachment[] = []): string[] =>
      all.map(({ node }) => node).sort();
    const nodesInSnapshot = nodesOf(then?.get(volume));
    const nodesNow = today && nodesOf(now?.get(volume));
    if (nodesInSnapshot.join() === nodesNow?.join()) return [];
    const stale = (then?.get(volume) ?? []).filter(({ node }) => !nodesNow?.includes(node));
    return { volume, nodesInSnapshot, nodesNow, staleAttachments: stale.map(({ name }) => name) };
  });
}

/** So that the plan stays on the screen. */
const maxLines = 20;

/** Names the volumes, and says what to do about them after the restore. */
export function describeMovedVolumes(volumes: readonly MovedVolume[] = []): string[] {
  if (volumes.length === 0) return [];
  const isCompared = volumes.every(({ nodesNow }) => nodesNow !== undefined);
  const on = (nodes: readonly string[]): string => nodes.join(", ") || "no node";
  return [
    isCompared
      ? "These volumes are attached elsewhere than the snapshot says, so their pods may not start:"
      : "hakube cannot tell where these volumes are attached today. If one has moved since the snapshot, its pod may not start:",
    ...volumes.slice(0, maxLines).map(({ volume, nodesInSnapshot, nodesNow, staleAttachments }) =>
      `  ${volume}: ${nodesNow ? `on ${on(nodesNow)}, but ` : ""}in the snapshot on ${
        on(nodesInSnapshot)
      }` +
      (staleAttachments.length > 0 ? ` (${staleAttachments.join(", ")})` : "")
    ),
    ...linesIf([
      volumes.length > maxLines,
      `  and ${volumes.length - maxLines} more; to list all before you start, add --dry-run --json`,
    ]),
    "After the restore, do this for each volume that has moved:",
    "  1. When no pod uses it on today's node, detach it there with the tools of your storage.",
    "  2. Delete the attachment in parentheses, if there is one: kubectl delete volumeattachment NAME",
    "  3. Delete the pod that waits for the volume. Kubernetes then attaches it again.",
  ];
}
