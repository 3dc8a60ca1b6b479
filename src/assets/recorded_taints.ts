import { isDeepStrictEqual } from "node:util";
import { allNodes, type ClusterDefinition } from "../definition/cluster_definition.ts";
import type { Ports } from "../ports.ts";
import { controlPlaneTaint, formatTaint, taintIdentity } from "../spec/taints.ts";
import type { CheckedAssets } from "./check_assets.ts";
import { amendRecord, type ClusterRecord } from "./cluster_record.ts";
import { type Inherited, stillInherited } from "../earlier/inherited.ts";

type TaintsByNode = NonNullable<ClusterRecord["taints"]>;

/** The taints that the key `taints` of any definition has given to each node, including the inherited ones. */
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
  await amendRecord(ports, assets.directory, (record) => {
    const before = record.inherited ?? assets.clusterRecord?.inherited;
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
