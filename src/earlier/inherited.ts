import { posix } from "node:path";
import * as z from "zod";
import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../definition/cluster_definition.ts";
import type { AssetsState } from "../assets/assets_state.ts";
import type { Ports } from "../ports.ts";
import { amendRecord, type ClusterRecord } from "../assets/cluster_record.ts";
import { isRenderedFrom } from "../assets/definition_digest.ts";
import { isInside, sharedScripts } from "../assets/manifest.ts";
import { readYaml } from "../formats/read_yaml.ts";
import {
  controlPlaneTaint,
  formatTaint,
  kubeadmTaints,
  lastingTaints,
  type Registration,
  registrations,
  removalOf,
} from "../spec/taints.ts";
import type { ReadScript } from "./scripts.ts";

/** What hakube 0.1.0 has set only once in a cluster, and what the user has not changed in the definition since. */
export type Inherited = NonNullable<ClusterRecord["inherited"]>;

/**
 * Until the record has it, only the last render shows what the definition said. So record it before the next one.
 * @returns undefined unless hakube 0.1.0 has created the cluster
 */
export async function findInherited(
  definition: ClusterDefinition,
  { manifest, cluster: record }: AssetsState,
  read: ReadScript,
): Promise<Inherited | undefined> {
  if (record === undefined || record.createdWith !== undefined) return undefined;
  if (record.inherited !== undefined) return record.inherited;
  const hasChanged = manifest !== undefined && !isRenderedFrom(manifest, definition);
  const files = manifest?.files ?? {};
  const paths = new Set(Object.keys(files)).difference(new Set(sharedScripts({ files })));
  const scripts = new Map([...paths].filter(isInside).map((path) => [posix.basename(path), path]));
  const taints: [string, string[]][] = [];
  for (const node of allNodes(definition)) {
    const path = scripts.get(`${node.nodeName}.sh`);
    if (hasChanged && path === undefined) continue;
    const script = hasChanged && path ? await read(path) : "";
    // In doubt, a taint counts as inherited, because then hakube changes nothing.
    const rendered = renderedTaints(script, definition, node) ?? lastingTaints(definition, node);
    taints.push([node.nodeName, rendered]);
  }
  return { taints: Object.fromEntries(taints), settings: true };
}

/**
 * The taints that stay as they are on a node, as in `lastingTaints()`. A node that was added later inherits from all
 * others, because its entry in the definition is usually a copy of theirs.
 */
export function inheritedTaints({ taints }: Inherited, nodeName: string): string[] {
  return Object.hasOwn(taints, nodeName)
    ? taints[nodeName] ?? []
    : [...new Set(Object.values(taints).flat())];
}

/** Leaves out the taints that the user has changed in the definition. */
export function stillInherited(inherited: Inherited, definition: ClusterDefinition): Inherited {
  const taints = allNodes(definition).map((node) => {
    const before = inheritedTaints(inherited, node.nodeName);
    return [node.nodeName, lastingTaints(definition, node).filter((one) => before.includes(one))];
  });
  return { ...inherited, taints: Object.fromEntries(taints) };
}

/** What `lastingTaints()` was for the definition of a boot script. @returns undefined if the script does not show it */
function renderedTaints(
  script: string,
  definition: ClusterDefinition,
  node: NodeDefinition,
): string[] | undefined {
  // In hakube 0.1.0, a list below `kubeadm` replaced that of the node.
  const name = (node.role === "master" ? registrations : ["joinConfiguration"] as const)
    .find((one) => kubeadmTaints(definition, one) === undefined);
  const taints = name && taintsInScript(script, name);
  if (taints === undefined || node.role === "worker") return taints;
  const controlPlane = formatTaint(controlPlaneTaint);
  return taints.includes(controlPlane) ? taints : [removalOf(controlPlane), ...taints];
}

const registration = z.object({
  nodeRegistration: z.object({
    taints: z.array(
      z.object({ key: z.string(), value: z.string().default(""), effect: z.string() }),
    ),
  }),
});

function taintsInScript(script: string, name: Registration): string[] | undefined {
  const kind = name === "initConfiguration" ? "InitConfiguration" : "JoinConfiguration";
  const [text = ""] = new RegExp(`^kind: ${kind}\\n[^]*?(?=^(?:---|END_OF_\\w+)$)`, "m")
    .exec(script) ?? [];
  return registration.safeParse(readYaml(text).documents?.[0]).data?.nodeRegistration.taints
    .map(formatTaint);
}

/** From now on, a setting that a person changes in a cluster of hakube 0.1.0 counts as in any other cluster. */
export async function endInheritedSettings(
  ports: Pick<Ports, "files" | "clock">,
  directory: string,
): Promise<void> {
  await amendRecord(
    ports,
    directory,
    ({ inherited }) =>
      inherited?.settings ? { inherited: { ...inherited, settings: false } } : undefined,
  );
}
