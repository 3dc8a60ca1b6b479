import { join } from "node:path";
import type { Files } from "../ports.ts";
import { readClusterRecord } from "../assets/cluster_record.ts";
import { readManifest } from "../assets/manifest.ts";

/**
 * Whether assets belong to an installed cluster whose scripts encrypt snapshots for this key. Earlier releases accepted
 * the key of an example.
 */
export async function hasSnapshotRecipient(
  files: Pick<Files, "read">,
  directory: string,
  recipient: string,
): Promise<boolean> {
  if (await readClusterRecord(files, directory) === undefined) return false;
  const manifest = await readManifest(files, directory);
  for (const path of Object.keys(manifest?.files ?? {}).filter((one) => one.endsWith(".sh"))) {
    const script = new TextDecoder().decode(await files.read(join(directory, path)));
    if (/^snapshot_recipient='?(\w+)/m.exec(script)?.[1] === recipient) return true;
  }
  return false;
}
