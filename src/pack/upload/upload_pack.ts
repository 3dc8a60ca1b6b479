/** This folder checks a pack, and uploads the entries of it that a master lacks. */

import type { WorkContext } from "../../cluster/live_cluster.ts";
import { transferProgress } from "../../snapshots/transfer_progress.ts";
import { InterruptedError, PreconditionError } from "../../errors.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import type { PackSession, StoredEntries } from "./pack_session.ts";
import { planTransfers, sizeOf, type StoredPack, type Transfer } from "./stored_pack.ts";
import { mapLimit } from "../../concurrency.ts";

/** What must stay free on a master, whose etcd may use the same disk. */
const reserveBytes = 2 ** 30;

/** A pack has many small entries. If each waited for the answer to the last one, a distant connection would be idle. */
const entriesInFlight = 16;

/** The hint for each upload that ends early. */
export const resumeHint = "run the same command again: it continues where the upload has stopped";

/** Formats a size for people. */
export function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}

/** @throws PreconditionError if a master has no room for these transfers */
export function assertRoom(
  nodeName: string,
  transfers: readonly Transfer[],
  { free }: StoredEntries,
): void {
  const needed = sizeOf(transfers) + reserveBytes;
  if (transfers.length === 0 || free >= needed) return;
  throw new PreconditionError(
    `"${nodeName}" has ${mebibytes(free)} free for the pack, but needs ${mebibytes(needed)}`,
    [`free some space there, or mount a disk at ${nodePaths.mirrorStore}`],
  );
}

/**
 * Sends a master what it lacks, and then lets its web server see the pack.
 * @param damaged the checksums of contents to send again
 * @param onStored gets the checksum of each content that has arrived
 * @throws PreconditionError, ConnectionError, InterruptedError
 */
export async function uploadPack(
  session: PackSession,
  { sha256, ...pack }: StoredPack & { readonly sha256: string },
  damaged: readonly string[],
  context: WorkContext,
  onStored: (sha256: string) => void = () => {},
): Promise<void> {
  const { nodeName } = session;
  const stored = await session.ask("parts", "sizes");
  const transfers = planTransfers(pack, { ...stored, damaged: [...damaged] });
  assertRoom(nodeName, transfers, stored);
  const [total, report] = [sizeOf(transfers), transferProgress(nodeName, context)];
  let sent = 0;
  async function* chunksOf({ content, offset }: Transfer): AsyncGenerator<Uint8Array> {
    for await (const chunk of content.read(offset)) {
      if (context.stop.aborted) throw new InterruptedError("stopped the upload", [resumeHint]);
      yield chunk;
      report("uploading the pack", Math.min(sent += chunk.length, total), total);
    }
  }
  await mapLimit(transfers, entriesInFlight, async (transfer) => {
    // A power cut may have damaged what had arrived before, so the second attempt sends all of it.
    const isStored = await put(session, transfer, chunksOf) ||
      await put(session, { ...transfer, offset: 0 }, chunksOf);
    if (isStored) return onStored(transfer.content.sha256);
    throw new PreconditionError(`a part of the pack arrives damaged on "${nodeName}"`, [
      "compare pack.sha256 with the checksum that hakube pack has printed",
      "check that nothing changes the file on this machine, and check the disk of that master",
    ]);
  });
  if (!(await session.ask("publish", sha256, pack.description)).isComplete) {
    const message = `parts of the pack have disappeared from "${nodeName}" during the upload`;
    throw new PreconditionError(message, [resumeHint]);
  }
  context.say(`${nodeName}: has the pack`);
}

/** @returns whether the content has the right checksum there */
async function put(
  session: PackSession,
  transfer: Transfer,
  chunksOf: (transfer: Transfer) => AsyncIterable<Uint8Array>,
): Promise<boolean> {
  const { content: { sha256, size }, offset } = transfer;
  const words = [sha256, `${offset}`, `${size - offset}`];
  const { result, reason } = await session.send("put", words, chunksOf(transfer));
  if (result !== "failed") return result === "stored";
  const message = `"${session.nodeName}" cannot write to ${nodePaths.mirrorStore}: ${reason}`;
  throw new PreconditionError(message, [resumeHint]);
}
