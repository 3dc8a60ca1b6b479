import type { Architecture } from "../catalog/etcd.ts";
import { allNodes, type ClusterDefinition } from "../definition/cluster_definition.ts";
import { PreconditionError } from "../errors.ts";
import { DownloadError } from "../download/download_error.ts";
import { type Download, neededSources } from "../spec/sources/needed_sources.ts";
import { systemRepositories } from "../spec/sources/system_repositories.ts";
import type { System } from "../spec/sources/systems.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { imageEntries, type PackedImage } from "./image_entries.ts";
import type { PackContext } from "./pack_context.ts";
import { repositoryEntries } from "./packages/cluster_packages.ts";
import { distributionEntries, type PackedSuite } from "./packages/distribution_packages.ts";
import { keyEntries } from "./packages/signing_keys.ts";
import { listedEntry, type PackEntry, pathOf } from "./entries.ts";
import { downloadPinned } from "../download/addon_file.ts";

/** The nodes that a pack is for. */
export interface PackScope {
  readonly architectures: readonly Architecture[];
  readonly systems: readonly System[];
  /** URLs without a slash at the end. Without any, nodes use their own sources. */
  readonly distributionMirrors: readonly string[];
}

/** Everything that nodes download. */
export interface PackContents {
  /** A path can occur more than once. */
  readonly entries: readonly PackEntry[];
  readonly images: readonly PackedImage[];
  readonly suites: readonly PackedSuite[];
}

/** Reads lists and manifests, so that anything that is missing is found before the large downloads start. */
export async function findContents(
  spec: ClusterSpec,
  scope: PackScope,
  context: PackContext,
): Promise<PackContents> {
  const { definition } = spec;
  const { architectures, systems, distributionMirrors: urls } = scope;
  const sources = neededSources(spec);
  for (const what of sources.unknown) context.warn(`the pack does not include ${what}`);
  for (const { packageManager } of allNodes(definition)) {
    if (systems.some((system) => system.packageManager === packageManager)) continue;
    context.warn(`the pack does not include packages for the nodes with ${packageManager}`);
  }
  const entries = await fileEntries(sources.files, scope, context);
  const suites: PackedSuite[] = [];
  try {
    context.say("reading the lists of packages");
    entries.push(...await packageEntries(definition, scope, context));
    context.say(`reading the manifests of ${sources.images.length} images`);
    const images = await imageEntries(spec, sources.images, architectures, context);
    for (const system of systems) {
      if (system.packageManager !== "apt" || urls.length === 0) continue;
      const packed = await distributionEntries(
        definition,
        { system, architectures, urls },
        context,
      );
      entries.push(...packed.entries);
      suites.push(...packed.suites);
    }
    return { entries: [...entries, ...images.flatMap(({ entries }) => entries)], images, suites };
  } catch (error) {
    throw withScopeHint(error, scope);
  }
}

async function fileEntries(
  files: readonly Download[],
  { architectures }: PackScope,
  { warn, servers }: PackContext,
): Promise<PackEntry[]> {
  for (const [what, versions] of Map.groupBy(files, ({ what }) => what)) {
    for (const wanted of architectures) {
      if (versions.some(({ architecture = wanted }) => architecture === wanted)) continue;
      warn(`the pack does not include ${what} for ${wanted}: the definition has no sha256 for it`);
    }
  }
  const entries: PackEntry[] = [];
  for (const { architecture, url, mirror, origin, packedAs = origin, lookup, sha256 } of files) {
    if (architecture !== undefined && !architectures.includes(architecture)) continue;
    const path = pathOf(packedAs);
    entries.push(
      lookup === undefined
        ? listedEntry({ url, mirror, path }, `sha256:${sha256}`)
        : { path, content: await downloadPinned({ url, mirror, lookup, sha256 }, servers) },
    );
  }
  return entries;
}

async function packageEntries(
  definition: ClusterDefinition,
  { systems, architectures }: PackScope,
  context: PackContext,
): Promise<PackEntry[]> {
  const entries: PackEntry[] = [];
  const seen = new Set<string>();
  const isNew = (key: string): boolean => !seen.has(key) && Boolean(seen.add(key));
  for (const system of systems) {
    for (const architecture of architectures) {
      for (const repository of systemRepositories(definition, system, architecture)) {
        const { keyUrl, url, suite } = repository;
        if (isNew(keyUrl)) entries.push(...await keyEntries(repository, definition, context));
        if (!isNew(`${url} ${suite} ${architecture}`)) continue;
        entries.push(...await repositoryEntries(repository, system.packageManager, context));
      }
    }
  }
  return entries;
}

/** Mirrors often have only what their site needs. */
function withScopeHint(error: unknown, { systems, architectures }: PackScope): unknown {
  const isMissing = error instanceof PreconditionError ||
    (error instanceof DownloadError && error.isMissing);
  if (isMissing && systems.length * architectures.length > 1) {
    const example = `--system ${systems[0]?.name} --architecture ${architectures[0]}`;
    error.hints = [
      ...error.hints,
      `to pack only what your nodes need, add for example: ${example}`,
    ];
  }
  return error;
}
