import { ifPresent, unusableError } from "../../download/download_error.ts";
import type { PackContext } from "../pack_context.ts";
import {
  below,
  type Directory,
  listedEntry,
  type PackEntry,
  type RemoteEntry,
} from "../entries.ts";
import { readEntries } from "./list_entries.ts";

/**
 * Reads the packages of an rpm repository.
 * @returns the repository's signed lists
 */
export async function readRpmRepository(
  repository: Directory,
  { architecture, hasSignedList }: { architecture: string; hasSignedList: boolean },
  context: PackContext,
  onPackage: (name: string, version: string, packEntry: () => RemoteEntry) => void,
): Promise<PackEntry[]> {
  const file = below(repository, "repodata/repomd.xml");
  const { content } = await context.servers.read(file);
  const signatureFile = below(repository, "repodata/repomd.xml.asc");
  const reading = context.servers.read(signatureFile);
  const signature = await (hasSignedList ? reading : ifPresent(reading));
  const lists = new Map(
    [...new TextDecoder().decode(content).matchAll(/<data type="([^"]*)">(.*?)<\/data>/gs)]
      .map(([, type, entry = ""]) => [type, listedPackage(repository, entry, /<size>(\d+)</)]),
  );
  const primary = lists.get("primary");
  if (primary === undefined) throw unusableError(repository.url, "it is no rpm repository");
  await readEntries(primary, "</package>", context, (entry) => {
    if (![architecture, "noarch"].includes(find(entry, /<arch>(.*?)</))) return;
    const version = [/<version [^>]*\bver="(.*?)"/, /<version [^>]*\brel="(.*?)"/]
      .map((pattern) => find(entry, pattern)).join("-");
    const packEntry = (): RemoteEntry =>
      listedPackage(repository, entry, /<size [^>]*\bpackage="(\d+)"/);
    onPackage(find(entry, /<name>(.*?)</), version, packEntry);
  });
  return [
    { path: file.path, content },
    ...(signature ? [{ path: signatureFile.path, content: signature.content }] : []),
    ...lists.values(),
  ];
}

function listedPackage(repository: Directory, entry: string, size: RegExp): RemoteEntry {
  const file = below(repository, find(entry, /<location [^>]*?\bhref="([^"]*)"/));
  const algorithm = find(entry, /<checksum [^>]*?\btype="(\w+)"/).replace(/^sha$/, "sha1");
  const checksum = `${algorithm}:${find(entry, /<checksum [^>]*>(\w+)/)}`;
  return listedEntry(file, checksum, find(entry, size));
}

function find(text: string, pattern: RegExp): string {
  return pattern.exec(text)?.[1] ?? "";
}
