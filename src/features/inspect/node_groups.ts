import type { FileSpec } from "../../spec/spec.ts";
import type { InspectedNode } from "./inspect_cluster.ts";

/** Nodes with the same steps. Only names and addresses differ. */
export interface NodeGroup {
  readonly role: "master" | "worker";
  readonly nodes: readonly [InspectedNode, ...InspectedNode[]];
}

/** Groups nodes that have the same steps and get the same files. */
export function nodeGroups(nodes: readonly InspectedNode[]): NodeGroup[] {
  const groups = new Map<string, [InspectedNode, ...InspectedNode[]]>();
  for (const inspected of nodes) {
    const key = signature(inspected);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [inspected]);
    else group.push(inspected);
  }
  return [...groups.values()].map((group) => ({ role: group[0].node.role, nodes: group }));
}

function signature({ node, steps }: InspectedNode): string {
  return JSON.stringify([
    node.role,
    node.packageManager,
    steps.map(({ name, deadlineSeconds, files, secrets }) => [
      name,
      deadlineSeconds,
      files.map(({ path }) => path),
      secrets.map(({ installAs }) => installAs?.path),
    ]),
  ]);
}

/** A file that a step writes on the nodes of a group. */
export interface GroupFile {
  readonly path: string;
  readonly mode: string;
  readonly versions: readonly {
    /** Empty if the file is the same on all nodes. */
    readonly nodes: readonly string[];
    readonly content: string;
  }[];
}

/** Lists the files that a step writes on the nodes of a group. */
export function groupFiles({ nodes }: NodeGroup, step: string): GroupFile[] {
  const [first] = nodes;
  const stepFiles = (inspected: InspectedNode) =>
    inspected.steps.find(({ name }) => name === step)?.files ?? [];
  return stepFiles(first).map(({ path, mode }, index) => {
    const contents = Map.groupBy(nodes, (one) => (stepFiles(one)[index] as FileSpec).content);
    const versions = [...contents].map(([content, same]) => ({
      nodes: contents.size === 1 ? [] : same.map(({ node }) => node.nodeName),
      content,
    }));
    return { path, mode, versions };
  });
}
