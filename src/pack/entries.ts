import { quote } from "../text.ts";
import { unusableError } from "../download/download_error.ts";
import type { Source } from "../download/servers.ts";

/** A directory on a server, and its place in the pack. */
export interface Directory extends Source {
  readonly path: string;
}

interface EntryBase {
  /** Relative to the root of the site. */
  readonly path: string;
  /** The Content-Type, for the manifests of images: clients do not work with another one. */
  readonly mediaType?: string | undefined;
}

/** A small file that hakube has read or written already. */
export interface LoadedEntry extends EntryBase {
  readonly content: Uint8Array;
}

/** A file with a known checksum. It can be too large for memory. */
export interface RemoteEntry extends EntryBase, Source {
  /** `ALGORITHM:HEX` */
  readonly checksum: string;
  /** In bytes; undefined if its list does not say. */
  readonly size: number | undefined;
}

/** A file in a pack. */
export type PackEntry = LoadedEntry | RemoteEntry;

/** An entry with text. */
export function textEntry(path: string, text: string): LoadedEntry {
  return { path, content: new TextEncoder().encode(text) };
}

/** The place of a URL in a pack: its host and its path. So files of different projects and versions never collide. */
export function pathOf(url: string): string {
  const { host, pathname } = new URL(url);
  return `${host.replaceAll(/[[\]]/g, "")}${pathname}`.replace(/\/$/, "");
}

/**
 * Finds something below a directory.
 * @param name a relative path, usually from a server's list
 * @throws PreconditionError if it could leave the directory when the pack is unpacked
 */
export function below({ url, mirror, path }: Directory, name: string): Directory {
  const words = name.replace(/^(\.\/)+/, "").split("/");
  if (words.some((word) => !/^(?!\.\.?$)[\w.~:+%^@=-]+$/.test(word))) {
    throw unusableError(url, `it names the path ${quote(name)}`);
  }
  // S3 reads a plus sign as a space.
  const encoded = words.map((word) => word.replaceAll(/[%+^]/g, encodeURIComponent));
  return { url: [url, ...encoded].join("/"), mirror, path: [path, ...words].join("/") };
}

/** A file that a list names. @throws PreconditionError if the list has no checksum for it */
export function listedEntry(
  file: Directory,
  checksum: string,
  size?: string | number,
): RemoteEntry {
  if (!/^(sha1:[0-9a-f]{40}|sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128})$/.test(checksum)) {
    throw unusableError(file.url, "its list has no checksum for it");
  }
  return { ...file, checksum, size: Number(size) || undefined };
}
