import { Buffer } from "node:buffer";
import type { Files } from "../../ports.ts";
import { indexPath, type PackIndex, parseIndex } from "../pack_index.ts";
import type { PackFile } from "./pack_file.ts";
import type { PackSession } from "./pack_session.ts";
import { readEntry } from "./stored_pack.ts";

/** A pack on this machine or on a master. */
export interface ReadablePack {
  readonly index: PackIndex;
  /** Reads a small file. @returns nothing if it is missing */
  readonly read: (path: string) => Promise<Uint8Array>;
}

/** Reads from the file. */
export function localPack(file: PackFile, files: Pick<Files, "open">): ReadablePack {
  const read = async (path: string): Promise<Uint8Array> => {
    const entry = file.index.parts.find((one) => one.path === path);
    return Buffer.concat(entry ? await Array.fromAsync(readEntry(file, entry, 0, files)) : []);
  };
  return { index: file.index, read };
}

/** Reads from a master that has the pack with this checksum. So the file need not stay on this machine. */
export async function uploadedPack(session: PackSession, sha256: string): Promise<ReadablePack> {
  const read = async (path: string) => (await session.ask("show", sha256, path)).content;
  return { index: parseIndex(await read(indexPath), `on "${session.nodeName}"`), read };
}
