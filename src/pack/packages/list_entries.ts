import { HakubeError } from "../../errors.ts";
import type { PackContext } from "../pack_context.ts";
import { unusableError } from "../../download/download_error.ts";
import type { RemoteEntry } from "../entries.ts";
import { decompress } from "../../formats/read_archive.ts";

/** In characters. The longest entry in Debian's list has less than 100,000. */
const maxEntryLength = 4 * 2 ** 20;

/**
 * Downloads a list of packages, and reads it entry by entry: a distribution's list is too large for memory.
 * @param separator the text between two entries
 * @throws DownloadError, PreconditionError
 */
export async function readEntries(
  list: RemoteEntry,
  separator: string,
  { downloads, files }: PackContext,
  onEntry: (entry: string) => void,
): Promise<void> {
  const { file } = await downloads.get(list);
  const decoder = new TextDecoder();
  let rest = "";
  try {
    for await (const chunk of await decompress(list.path, files.readChunks(file))) {
      const entries = (rest + decoder.decode(chunk, { stream: true })).split(separator);
      rest = entries.pop() ?? "";
      if (rest.length > maxEntryLength) throw new Error("an entry has no end");
      entries.forEach((entry) => onEntry(entry));
    }
  } catch (error) {
    if (error instanceof HakubeError || !(error instanceof Error)) throw error;
    throw unusableError(list.url, `it cannot be read: ${error.message}`);
  }
  onEntry(rest);
}
