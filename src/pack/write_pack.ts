/**
 * This folder downloads everything that nodes need into one file, for a site without internet access.
 */

import { createHash } from "node:crypto";
import { dirname } from "node:path";
import { sha256 } from "../assets/digest.ts";
import { transferProgress } from "../snapshots/transfer_progress.ts";
import { mapLimit } from "../concurrency.ts";
import type { WorkContext } from "../cluster/live_cluster.ts";
import { HakubeError, InterruptedError, PreconditionError } from "../errors.ts";
import type { Ports } from "../ports.ts";
import type { LoginFile } from "../spec/site/mirror_access.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { hakubeVersion } from "../version.ts";
import { DownloadDirectory } from "./download_directory.ts";
import { Servers } from "../download/servers.ts";
import { findContents, type PackContents, type PackScope } from "./find_contents.ts";
import { type PackContext, parallelRequests } from "./pack_context.ts";
import { indexFiles, type PackIndex } from "./pack_index.ts";
import type { LoadedEntry, PackEntry } from "./entries.ts";
import { siteFiles } from "./site_files.ts";
import { tarChunks, type TarEntry } from "./tar_file.ts";

export interface PackOptions extends PackScope {
  readonly path: string;
  readonly replace: boolean;
  /** Logins for mirrors, by file name as in the definition. */
  readonly credentials: ReadonlyMap<string, LoginFile>;
}

export interface PackDeps extends WorkContext, Pick<PackContext, "warn"> {
  readonly ports: WorkContext["ports"] & Pick<Ports, "http">;
}

export interface WrittenPack {
  readonly index: PackIndex;
  readonly size: number;
  readonly sha256: string;
}

type Entry = TarEntry & Pick<PackEntry, "mediaType">;

/**
 * Downloads everything that the nodes need into a tar file. The file gets its name when it is complete.
 * @returns undefined if the file exists and must not be replaced
 * @throws DownloadError, PreconditionError, InterruptedError
 */
export async function writePack(
  spec: ClusterSpec,
  options: PackOptions,
  deps: PackDeps,
): Promise<WrittenPack | undefined> {
  const { ports: { files, clock }, say, warn, stop } = deps;
  const servers = new Servers({
    ...deps,
    ...spec,
    credentials: options.credentials,
    onRefusedLogin: deps.say,
  });
  const directory = `${options.path}.parts`;
  await using downloads = await DownloadDirectory.open(directory, { files, servers, stop });
  try {
    const context = { files, clock, servers, downloads, say, warn };
    const contents = await findContents(spec, options, context);
    const wanted = [...await siteFiles(spec.definition, contents, files), ...contents.entries];
    const entries = await downloadEntries(distinct(wanted), downloads, deps);
    const index = packIndex(spec, options, contents, entries, clock.now());
    const written = await writeTar(
      [...indexFiles(index).map(loadedEntry), ...entries],
      options,
      deps,
    );
    if (written !== undefined) await downloads.clear();
    return written && { index, ...written };
  } catch (cause) {
    const error = stop.aborted
      ? new InterruptedError("interrupted: the pack was not written")
      : cause;
    if (error instanceof HakubeError && await downloads.hasDownloads()) {
      error.hints = [...error.hints, `the same command resumes with the downloads in ${directory}`];
    }
    throw error;
  }
}

/** Sorts entries by path. @throws PreconditionError if a path has two contents */
function distinct(entries: readonly PackEntry[]): PackEntry[] {
  const checksum = (entry: PackEntry): string =>
    "content" in entry ? sha256(entry.content) : entry.checksum;
  const byPath = Map.groupBy(entries, ({ path }) => path);
  return [...byPath.keys()].sort().flatMap((path) => {
    const same = byPath.get(path) ?? [];
    if (new Set(same.map(checksum)).size === 1) return same.slice(0, 1);
    throw new PreconditionError(`${path} changed while hakube was reading the lists`, [
      "the server is being updated: try again later",
    ]);
  });
}

async function downloadEntries(
  entries: readonly PackEntry[],
  downloads: DownloadDirectory,
  deps: PackDeps,
): Promise<Entry[]> {
  const remote = new Map(
    entries.flatMap((entry) => "content" in entry ? [] : [[entry.checksum, entry]]),
  );
  const received = new Map<string, number>();
  const report = transferProgress("pack", deps);
  const onProgress = (checksum: string, bytes: number): void => {
    received.set(checksum, bytes);
    // The size of a few files is only known when they have arrived.
    const sizes = Array.from(remote, ([key, { size }]) => size ?? received.get(key) ?? 0);
    report("downloading", sum(received.values()), sum(sizes));
  };
  deps.say(`downloading ${remote.size} files to ${downloads.path}`);
  return await mapLimit(entries, parallelRequests, async (entry): Promise<Entry> => {
    if ("content" in entry) return loadedEntry(entry);
    const { path, checksum } = entry;
    const { file, size, sha256 } = await downloads.get(
      entry,
      (bytes) => onProgress(checksum, bytes),
    );
    onProgress(checksum, size);
    return { path, size, sha256, read: (buffer) => deps.ports.files.readChunks(file, buffer) };
  });
}

function loadedEntry({ path, content, mediaType }: LoadedEntry): Entry {
  return { path, size: content.length, sha256: sha256(content), mediaType, read: () => [content] };
}

function packIndex(
  { definition: { kubernetesVersion, etcdVersion, containerdVersion } }: ClusterSpec,
  { architectures, systems }: PackScope,
  { images, suites }: PackContents,
  entries: readonly Entry[],
  now: Date,
): PackIndex {
  return {
    kind: "PackIndex",
    formatVersion: 1,
    hakubeVersion,
    created: now.toISOString(),
    kubernetesVersion,
    etcdVersion,
    containerdVersion,
    architectures: [...architectures],
    systems: systems.map(({ name }) => name),
    images: images.map(({ image, digest }) => ({ image, digest })),
    suites,
    parts: entries.map(({ read: _, ...entry }) => entry),
  };
}

async function writeTar(
  entries: readonly TarEntry[],
  { path, replace }: PackOptions,
  deps: PackDeps,
): Promise<Omit<WrittenPack, "index"> | undefined> {
  const { ports: { files, clock }, say, stop } = deps;
  const total = sum(new Map(entries.map(({ sha256, size }) => [sha256, size])).values());
  const report = transferProgress("pack", deps);
  const hash = createHash("sha256");
  let size = 0;
  async function* measured(): AsyncGenerator<Uint8Array> {
    for await (const chunk of tarChunks(entries, clock.now())) {
      stop.throwIfAborted();
      hash.update(chunk);
      report("writing", Math.min(size += chunk.length, total), total);
      yield chunk;
    }
  }
  say(`writing ${path}`);
  if (!await files.writeChunks(path, measured(), { mode: 0o644, replace })) return undefined;
  await files.syncDirectory(dirname(path));
  return { size, sha256: hash.digest("hex") };
}

function sum(numbers: Iterable<number>): number {
  return [...numbers].reduce((total, one) => total + one, 0);
}
