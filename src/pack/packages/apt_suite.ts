import { ifPresent, unusableError } from "../../download/download_error.ts";
import type { PackContext } from "../pack_context.ts";
import {
  below,
  type Directory,
  listedEntry,
  type LoadedEntry,
  type RemoteEntry,
} from "../entries.ts";
import { readEntries } from "./list_entries.ts";

/** A suite of an apt repository: wiki.debian.org/DebianRepository/Format */
export interface AptSuite {
  /** `InRelease`, or `Release` and its signature. */
  readonly signed: readonly LoadedEntry[];
  /** The directory of these files. */
  readonly directory: Directory;
  /** The files that they list, by relative path. */
  readonly files: ReadonlyMap<string, { readonly sha256: string; readonly size: string }>;
  /** Whether apt reads the packages for all architectures from a separate list. */
  readonly hasListForAll: boolean;
}

/** In the order in which apt tries them. It tries the next one if a file is missing. */
const compressions = [".xz", ".gz", ""] as const;

/** Reads the signed list of a suite's files. @param suite undefined for a flat repository */
export async function readSuite(
  repository: Directory,
  suite: string | undefined,
  context: PackContext,
): Promise<AptSuite> {
  const directory = suite === undefined ? repository : below(repository, `dists/${suite}`);
  const signed = await readSigned(directory, context);
  const text = new TextDecoder().decode(signed[0]?.content);
  const lines = [...text.matchAll(/^ ([0-9a-f]{64}) +(\d+) +(\S+)\r?$/gm)];
  if (lines.length === 0) throw unusableError(directory.url, "it is no apt repository");
  return {
    signed,
    directory,
    files: new Map(lines.map(([, sha256 = "", size = "", name = ""]) => [name, { sha256, size }])),
    hasListForAll: !/^No-Support-for-Architecture-all: *Packages/m.test(text),
  };
}

async function readSigned(directory: Directory, { servers }: PackContext): Promise<LoadedEntry[]> {
  const read = async (name: string): Promise<LoadedEntry> => {
    const file = below(directory, name);
    return { path: file.path, content: (await servers.read(file)).content };
  };
  const inline = await ifPresent(read("InRelease"));
  return inline ? [inline] : [await read("Release"), await read("Release.gpg")];
}

/**
 * Downloads a file of the suite in one of its compressions.
 * @param name without the suffix of the compression
 * @returns undefined if the suite has none of them
 */
export async function downloadListed(
  { directory, files }: AptSuite,
  name: string,
  { downloads }: PackContext,
): Promise<RemoteEntry | undefined> {
  for (const path of compressions.map((suffix) => name + suffix)) {
    const { sha256, size } = files.get(path) ?? {};
    if (sha256 === undefined) continue;
    const packEntry = listedEntry(below(directory, path), `sha256:${sha256}`, size);
    if (await ifPresent(downloads.get(packEntry))) return packEntry;
  }
  return undefined;
}

/**
 * Reads the packages for an architecture.
 * @param component undefined for a flat repository
 * @returns the lists that apt needs; none if the suite does not have the architecture
 */
export async function readPackages(
  suite: AptSuite,
  { component, architecture }: { component: string | undefined; architecture: string },
  context: PackContext,
  onPackage: (entry: string) => void,
): Promise<RemoteEntry[]> {
  const names = component === undefined
    ? ["Packages"]
    : [architecture, ...(suite.hasListForAll ? ["all"] : [])]
      .map((one) => `${component}/binary-${one}/Packages`);
  const lists: RemoteEntry[] = [];
  for (const name of names) {
    const list = await downloadListed(suite, name, context);
    if (list === undefined) break;
    lists.push(list);
    await readEntries(list, "\n\n", context, (entry) => {
      if ([architecture, "all"].includes(field(entry, "Architecture"))) onPackage(entry);
    });
  }
  return lists;
}

/** A field of an entry in a list of packages; empty if it is missing. */
export function field(entry: string, name: string): string {
  const start = entry.startsWith(`${name}:`) ? 0 : entry.indexOf(`\n${name}:`) + 1 || undefined;
  if (start === undefined) return "";
  let end = entry.indexOf("\n", start);
  // A line that starts with a space continues the field.
  while (end >= 0 && entry[end + 1] === " ") end = entry.indexOf("\n", end + 1);
  return entry.slice(start + name.length + 1, end < 0 ? undefined : end).trim();
}

/** The file of a package. */
export function packageEntry(repository: Directory, entry: string): RemoteEntry {
  const file = below(repository, field(entry, "Filename"));
  return listedEntry(file, `sha256:${field(entry, "SHA256")}`, field(entry, "Size"));
}
