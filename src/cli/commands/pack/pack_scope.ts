import { allNodes, type ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { systems } from "../../../spec/sources/systems.ts";
import { quote } from "../../../text.ts";
import { UsageError } from "../../../errors.ts";
import type { PackScope } from "../../../pack/find_contents.ts";

/** The options that say which nodes a pack is for. */
export interface ScopeFlags {
  readonly architecture?: readonly string[] | undefined;
  readonly system?: readonly string[] | undefined;
  readonly distributionMirror?: readonly string[] | undefined;
}

/** Without options, a pack is for all nodes that the definition allows. @throws UsageError */
export function packScope(definition: ClusterDefinition, flags: ScopeFlags): PackScope {
  const managers = allNodes(definition).map(({ packageManager }) => packageManager);
  const names = choose("--system", systems.map(({ name }) => name), flags.system);
  const chosen = systems.filter(({ name, packageManager }) =>
    flags.system === undefined ? managers.includes(packageManager) : names.includes(name)
  );
  const distributionMirrors = [...new Set(flags.distributionMirror?.map(parseMirror))];
  const hasApt = flags.system !== undefined && chosen.some((one) => one.packageManager === "apt");
  if (distributionMirrors.length > 0 && !hasApt) {
    throw new UsageError("--distribution-mirror needs a --system with apt", [
      "name the system of your nodes, for example: --system debian-13",
    ]);
  }
  const architectures = choose("--architecture", ["amd64", "arm64"] as const, flags.architecture);
  return { architectures, systems: chosen, distributionMirrors };
}

function choose<Name extends string>(
  option: string,
  known: readonly Name[],
  wanted: readonly string[] = known,
): Name[] {
  const unknown = wanted.find((name) => !known.some((one) => one === name));
  if (unknown === undefined) return known.filter((name) => wanted.includes(name));
  throw new UsageError(`${option} ${quote(unknown)} is not supported`, [
    `available: ${known.join(", ")}`,
  ]);
}

function parseMirror(text: string): string {
  const url = /^https?:\/\/[\w.:[\]-]+(\/[\w.~:+-]+)*\/*$/.test(text) ? URL.parse(text) : null;
  if (url !== null) return url.href.replace(/\/+$/, "");
  // Without the value, which may contain a password.
  throw new UsageError("--distribution-mirror needs an http or https URL without login and query", [
    "for example: --distribution-mirror https://mirror.example/debian",
  ]);
}
