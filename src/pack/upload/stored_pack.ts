import { sha256 } from "../../assets/digest.ts";
import type { Files } from "../../ports.ts";
import { manifestSuffixes } from "../../spec/site/pack_server.ts";
import { indexFiles, indexPath } from "../pack_index.ts";
import type { PackFile } from "./pack_file.ts";
import type { StoredEntries } from "./pack_session.ts";

/** A content that a master stores once, whatever its paths are. */
export interface Content {
  readonly sha256: string;
  readonly size: number;
  /** Reads it from an offset to its end. */
  readonly read: (from: number) => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** A pack in the form of `lib/shared/pack_store.sh`. */
export interface StoredPack {
  /** Each once. */
  readonly contents: readonly Content[];
  /** The checksum of the content that lists all others. */
  readonly description: string;
}

/** The rest of a content that a master lacks. */
export interface Transfer {
  readonly content: Content;
  readonly offset: number;
}

const chunkSize = 2 ** 18;

/** Lists what a master needs to serve this file. */
export function storedPack(file: PackFile, files: Pick<Files, "open">): StoredPack {
  const { index } = file;
  const packIndex = loaded(indexFiles(index)[0]?.content ?? new Uint8Array());
  const lines = [
    `kubernetes ${index.kubernetesVersion}`,
    `created ${index.created}`,
    ...index.images.map(({ image }) => `image ${image}`),
    `part ${packIndex.sha256} ${packIndex.size} ${indexPath}`,
    ...index.parts.map(({ sha256, size, path, mediaType = "" }) => {
      const suffix = manifestSuffixes.get(mediaType);
      return `part ${sha256} ${size} ${path}${suffix === undefined ? "" : `.${suffix}`}`;
    }),
  ];
  const description = loaded(new TextEncoder().encode(`${lines.join("\n")}\n`));
  const parts = new Map(index.parts.map(({ sha256, size }): [string, Content] => [
    sha256,
    { sha256, size, read: (from) => readEntry(file, { sha256, size }, from, files) },
  ]));
  return { contents: [...parts.values(), packIndex, description], description: description.sha256 };
}

function loaded(bytes: Uint8Array): Content {
  return { sha256: sha256(bytes), size: bytes.length, read: (from) => [bytes.subarray(from)] };
}

/** Reads an entry of the file. If that has become shorter, zeros follow, and the checksum is wrong. */
export async function* readEntry(
  { path, offsets }: PackFile,
  { sha256, size }: Pick<Content, "sha256" | "size">,
  from: number,
  files: Pick<Files, "open">,
): AsyncGenerator<Uint8Array> {
  using file = await files.open(path);
  for (let at = from; at < size; at += chunkSize) {
    const length = Math.min(chunkSize, size - at);
    const chunk = await file.read((offsets.get(sha256) ?? 0) + at, length);
    yield chunk.length === length ? chunk : new Uint8Array(length);
  }
}

/** Finds what a master lacks. An interrupted content continues where it ends. */
export function planTransfers(
  { contents }: StoredPack,
  { parts, damaged }: StoredEntries,
): Transfer[] {
  return contents
    .filter(({ sha256, size }) => parts.get(sha256) !== size || damaged.includes(sha256))
    .map((content) => ({
      content,
      offset: Math.min(parts.get(`${content.sha256}.partial`) ?? 0, content.size),
    }));
}

/** In bytes. */
export function sizeOf(transfers: readonly Transfer[]): number {
  return transfers.reduce((total, { content, offset }) => total + content.size - offset, 0);
}
