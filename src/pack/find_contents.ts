import type { Architecture } from "../catalog/etcd.ts";
import { allNodes, type ClusterDefinition } from "../definition/cluster_definition.ts";
import { PreconditionError } from "../errors.ts";
import type { ClusterPlan } from "../plan/plan.ts";
import { type Download, plannedSources } from "../plan/sources/planned_sources.ts";
import { systemRepositories } from "../plan/sources/system_repositories.ts";
import type { System } from "../plan/sources/systems.ts";
import { DownloadError } from "../download/download_error.ts";
import { imageParts, type PackedImage } from "./image_parts.ts";
import type { PackContext } from "./pack_context.ts";
import { repositoryParts } from "./packages/cluster_packages.ts";
import { distributionParts, type PackedSuite } from "./packages/distribution_packages.ts";
import { keyParts } from "./packages/signing_keys.ts";
import { listedPart, type Part, pathOf } from "./parts.ts";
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
  readonly parts: readonly Part[];
  readonly images: readonly PackedImage[];
  readonly suites: readonly PackedSuite[];
}

/** Reads lists and manifests, so that anything that is missing is found before the large downloads start. */
export async function findContents(
  plan: ClusterPlan,
  scope: PackScope,
  context: PackContext,
): Promise<PackContents> {
  const { definition } = plan;
  const { architectures, systems, distributionMirrors: urls } = scope;
  const sources = plannedSources(plan);
  for (const what of sources.unknown) context.warn(`the pack does not include ${what}`);
  for (const { packageManager } of allNodes(definition)) {
    if (systems.some((system) => system.packageManager === packageManager)) continue;
    context.warn(`the pack does not include packages for the nodes with ${packageManager}`);
  }
  const parts = await fileParts(sources.files, scope, context);
  const suites: PackedSuite[] = [];
  try {
    context.say("reading the lists of packages");
    parts.push(...await packageParts(definition, scope, context));
    context.say(`reading the manifests of ${sources.images.length} images`);
    const images = await imageParts(plan, sources.images, architectures, context);
    for (const system of systems) {
      if (system.packageManager !== "apt" || urls.length === 0) continue;
      const packed = await distributionParts(definition, { system, architectures, urls }, context);
      parts.push(...packed.parts);
      suites.push(...packed.suites);
    }
    return { parts: [...parts, ...images.flatMap(({ parts }) => parts)], images, suites };
  } catch (error) {
    throw withScopeHint(error, scope);
  }
}

async function fileParts(
  files: readonly Download[],
  { architectures }: PackScope,
  { warn, servers }: PackContext,
): Promise<Part[]> {
  for (const [what, versions] of Map.groupBy(files, ({ what }) => what)) {
    for (const wanted of architectures) {
      if (versions.some(({ architecture = wanted }) => architecture === wanted)) continue;
      warn(`the pack does not include ${what} for ${wanted}: the definition has no sha256 for it`);
    }
  }
  const parts: Part[] = [];
  for (const { architecture, url, mirror, origin, packedAs = origin, lookup, sha256 } of files) {
    if (architecture !== undefined && !architectures.includes(architecture)) continue;
    const path = pathOf(packedAs);
    parts.push(
      lookup === undefined
        ? listedPart({ url, mirror, path }, `sha256:${sha256}`)
        : { path, content: await downloadPinned({ url, mirror, lookup, sha256 }, servers) },
    );
  }
  return parts;
}

async function packageParts(
  definition: ClusterDefinition,
  { systems, architectures }: PackScope,
  context: PackContext,
): Promise<Part[]> {
  const parts: Part[] = [];
  const seen = new Set<string>();
  const isNew = (key: string): boolean => !seen.has(key) && Boolean(seen.add(key));
  for (const system of systems) {
    for (const architecture of architectures) {
      for (const repository of systemRepositories(definition, system, architecture)) {
        const { keyUrl, url, suite } = repository;
        if (isNew(keyUrl)) parts.push(...await keyParts(repository, definition, context));
        if (!isNew(`${url} ${suite} ${architecture}`)) continue;
        parts.push(...await repositoryParts(repository, system.packageManager, context));
      }
    }
  }
  return parts;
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
