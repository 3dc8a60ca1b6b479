import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { allNodes, type ClusterDefinition } from "../definition/cluster_definition.ts";
import { controlPlaneTaint, formatTaint, lastingTaints, taintIdentity } from "../plan/taints.ts";
import type { Files, Ports } from "../ports.ts";
import type { CheckedAssets } from "./check_assets.ts";
import {
  amendRecord,
  type ClusterRecord,
  readClusterRecord,
  replaceRecord,
} from "./cluster_record.ts";
import { findInherited, type Inherited, inheritedTaints } from "../earlier/inherited.ts";
import type { Manifest } from "./manifest.ts";

type TaintsByNode = NonNullable<ClusterRecord["taints"]>;

/** The taints that the key `taints` of any definition has given to each node, also with hakube 0.1.0. */
export function givenTaints(
  recorded: TaintsByNode | undefined,
  inherited: Inherited | undefined,
): TaintsByNode {
  const given = new Map(Object.entries(recorded ?? {}));
  for (const [name, taints] of Object.entries(inherited?.taints ?? {})) {
    given.set(name, [...new Set([...given.get(name) ?? [], ...taints.filter(isFromKey)])]);
  }
  return Object.fromEntries(given);
}

function isFromKey(taint: string): boolean {
  return taintIdentity(taint) !== formatTaint(controlPlaneTaint);
}

/**
 * Records the taints of the definition. A taint that the user has changed is not inherited any more.
 * @param areInEffect whether all nodes have lost the earlier ones
 */
export async function recordTaints(
  ports: Pick<Ports, "files" | "clock">,
  assets: CheckedAssets,
  definition: ClusterDefinition,
  areInEffect = false,
): Promise<void> {
  const found = await findInherited(definition, assets);
  await amendRecord(ports, assets.directory, (record) => {
    const before = record.inherited ?? found;
    const earlier = new Map(areInEffect ? [] : Object.entries(givenTaints(record.taints, before)));
    const given = allNodes(definition).map((node): [string, string[]] => {
      const atJoin = node.taints.filter(({ onlyAtJoin }) => onlyAtJoin).map(formatTaint);
      const all = [...earlier.get(node.nodeName) ?? [], ...node.taints.map(formatTaint)];
      return [node.nodeName, [...new Set(all)].filter((taint) => !atJoin.includes(taint))];
    });
    const taints = Object.fromEntries(given.filter(([, own]) => own.length > 0));
    const inherited = before && stillInherited(before, definition);
    const isSame = isDeepStrictEqual([taints, inherited], [record.taints ?? {}, record.inherited]);
    return isSame ? undefined : { taints, inherited };
  });
}

function stillInherited(inherited: Inherited, definition: ClusterDefinition): Inherited {
  const taints = allNodes(definition).map((node) => {
    const before = inheritedTaints(inherited, node.nodeName);
    return [node.nodeName, lastingTaints(definition, node).filter((one) => before.includes(one))];
  });
  return { ...inherited, taints: Object.fromEntries(taints) };
}

/** Records what a cluster of hakube 0.1.0 inherits, before a render replaces its scripts. The caller must hold the lock. */
export async function keepInheritedTaints(
  manifest: Manifest | undefined,
  definition: ClusterDefinition,
  directory: string,
  files: Files,
): Promise<void> {
  const clusterRecord = await readClusterRecord(files, directory);
  if (clusterRecord?.inherited !== undefined) return;
  const read = (path: string) => files.read(join(directory, path));
  const inherited = await findInherited(definition, { manifest, clusterRecord, read });
  if (inherited) await replaceRecord(files, directory, { ...clusterRecord, inherited });
}

/** Whether hakube 0.2.0 has created the cluster. It gave masters their taint despite `taints: []`. */
export async function ignoresEmptyTaints(
  directory: string,
  files: Pick<Files, "read">,
): Promise<boolean> {
  // The command itself reports a record that it cannot read.
  const record = await readClusterRecord(files, directory).catch(() => undefined);
  return record?.createdWith === "0.2.0";
}
