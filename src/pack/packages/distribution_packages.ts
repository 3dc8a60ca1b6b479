import type { Architecture } from "../../catalog/etcd.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { PreconditionError } from "../../errors.ts";
import { ifPresent } from "../../download/download_error.ts";
import { webServerPackages } from "../../spec/sources/packages.ts";
import type { System } from "../../spec/sources/systems.ts";
import { neededDistributionPackages } from "../../spec/steps/node_steps.ts";
import type { PackContext } from "../pack_context.ts";
import { type Directory, type PackEntry, pathOf } from "../entries.ts";
import { type AptSuite, packageEntry, readPackages, readSuite } from "./apt_suite.ts";
import { type Closure, PackageCatalog } from "./package_catalog.ts";

/** A suite of a distribution in a pack, as apt's sources name it. */
export interface PackedSuite {
  readonly system: string;
  readonly architecture: Architecture;
  /** The directory of the repository in the pack. */
  readonly path: string;
  readonly suite: string;
  readonly components: readonly string[];
}

/** The packages of a distribution in a pack. */
export interface PackedDistribution {
  readonly suites: readonly PackedSuite[];
  readonly entries: readonly PackEntry[];
}

interface FoundSuite extends AptSuite {
  readonly repository: Directory;
  readonly name: string;
}

/** Ubuntu has `age` in universe. */
const components: Readonly<Record<string, readonly string[]>> = {
  debian: ["main"],
  ubuntu: ["main", "universe"],
};

/**
 * Finds the packages that nodes with apt install from their distribution, with all dependencies.
 * @param urls mirrors of distributions. Each is asked for the release, its updates and its security updates
 * @throws PreconditionError if they lack a package
 */
export async function distributionEntries(
  definition: ClusterDefinition,
  { system, architectures, urls }: {
    readonly system: System;
    readonly architectures: readonly Architecture[];
    readonly urls: readonly string[];
  },
  context: PackContext,
): Promise<PackedDistribution> {
  const found = await findSuites(definition, system, urls, context);
  const names = neededDistributionPackages(definition, "apt");
  const suites: PackedSuite[] = [];
  const entries: PackEntry[] = [];
  for (const architecture of architectures) {
    context.say(`reading the lists of ${system.name} for ${architecture}`);
    const { catalog, ...lists } = await readCatalog(found, system, architecture, context);
    const { packages, missing } = withWebServer(catalog, names, context);
    const has = (suffix: string): boolean =>
      lists.suites.some(({ suite }) => suite === system.release + suffix);
    const problem = has("") ? missing.slice(0, 5).join("; ") : `the suite ${system.release}`;
    if (problem !== "") {
      const message =
        `no --distribution-mirror for ${system.name} on ${architecture} has ${problem}`;
      throw new PreconditionError(message, [
        "name the directory that contains dists/, and repeat the option for more mirrors",
      ]);
    }
    if (!has("-security")) {
      context.warn(
        `no --distribution-mirror has ${system.release}-security; ` +
          "nodes that have security updates may need newer packages than those in the pack",
      );
    }
    suites.push(...lists.suites);
    entries.push(...lists.entries);
    for (const [index, { repository }] of found.entries()) {
      const own = packages.filter(({ suite }) => suite === index);
      entries.push(...own.map(({ entry }) => packageEntry(repository, entry)));
    }
  }
  return { suites, entries };
}

/** A site with its own web server does not need one in the pack. */
function withWebServer(
  catalog: PackageCatalog,
  names: readonly string[],
  { warn }: PackContext,
): Closure {
  const all = catalog.closure([...names, webServerPackages.apt]);
  if (all.missing.length === 0) return all;
  warn(`no --distribution-mirror has ${webServerPackages.apt}, with which masters serve the pack`);
  return catalog.closure(names);
}

async function findSuites(
  { mirrors }: ClusterDefinition,
  { release }: System,
  urls: readonly string[],
  context: PackContext,
): Promise<FoundSuite[]> {
  const found: FoundSuite[] = [];
  for (const url of urls) {
    // On the server of the other packages, it has the same CA and login.
    const mirror = [mirrors.kubernetesPackages, mirrors.containerdPackages]
      .find((one) => one && new URL(one.url).origin === new URL(url).origin);
    const repository = { url, mirror, path: `distribution/${pathOf(url)}` };
    for (const name of [release, `${release}-updates`, `${release}-security`]) {
      const suite = await ifPresent(readSuite(repository, name, context));
      if (suite !== undefined) found.push({ ...suite, repository, name });
    }
  }
  return found;
}

async function readCatalog(
  found: readonly FoundSuite[],
  system: System,
  architecture: Architecture,
  context: PackContext,
): Promise<PackedDistribution & { readonly catalog: PackageCatalog }> {
  const catalog = new PackageCatalog();
  const suites: PackedSuite[] = [];
  const entries: PackEntry[] = [];
  for (const [index, suite] of found.entries()) {
    if (suites.some((earlier) => earlier.suite === suite.name)) continue;
    const present: string[] = [];
    for (const component of components[system.distribution] ?? []) {
      const add = (entry: string): void => catalog.add(index, entry);
      const lists = await readPackages(suite, { component, architecture }, context, add);
      if (lists.length > 0) present.push(component);
      entries.push(...lists);
    }
    // Ubuntu has arm64 on another server, but the same signed list on both.
    if (present.length === 0) continue;
    entries.push(...suite.signed);
    const { repository: { path }, name } = suite;
    suites.push({ system: system.name, architecture, path, suite: name, components: present });
  }
  return { catalog, suites, entries };
}
