import { posix } from "node:path";
import { sha256 } from "../../assets/digest.ts";
import { hasMissed } from "../../cluster/compare/compare_services.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import {
  type NodeInEffect,
  observedPaths,
  parseNodeInEffect,
} from "../../cluster/facts/node_in_effect.ts";
import { type StateAnswer, stateAnswers } from "../../cluster/facts/state_protocol.ts";
import { mapLimit } from "../../concurrency.ts";
import {
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { getNodeSpec, type NodeSpec, sharedScriptPath } from "../../spec/spec.ts";
import type { Service } from "../../spec/steps/node_step.ts";
import { listOf } from "../../spec/steps/node_steps.ts";
import { linesIf, listNames } from "../../text.ts";
import { splitIntoBatches } from "../sequence.ts";
import { hostChanges } from "./host_changes.ts";

/** A node that has joined, and its units, files and entries of `host`; undefined if it did not answer. */
type JoinedNode = readonly [NodeSpec, NodeInEffect | undefined];

/** The launcher reports only a part of what is in effect, and in the same form. The rest stays empty. */
const emptyAnswer: StateAnswer<"in_effect"> = stateAnswers.in_effect.parse(
  Object.fromEntries(Object.keys(stateAnswers.in_effect.shape).map((name) => [name, ""])),
);

async function observeJoined(
  { spec, runs, concurrency }: LiveCluster,
  nodes: readonly NodeDefinition[],
): Promise<JoinedNode[]> {
  const joined = nodes.flatMap(({ nodeName }) => runs.nodes.get(nodeName) ?? [])
    .filter(({ greeting }) => greeting.joined && greeting.run === null);
  return await mapLimit(joined, concurrency, async (connected): Promise<JoinedNode> => {
    const { nodeName } = connected.node;
    const text = await connected.describe([
      ...observedPaths(spec, nodeName),
      `${lastLibrary}/services/*.sh`,
      `${nodePaths.lastHooks}/*`,
      nodePaths.hostChange,
    ]);
    const found = text === undefined
      ? undefined
      : parseNodeInEffect({ ...emptyAnswer, units: text, files: text, host: text });
    return [getNodeSpec(spec, nodeName), found];
  });
}

/** Lines for a plan: what the boot scripts of these nodes change on their machines, and which services they restart. */
export async function describeRestarts(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
): Promise<string[]> {
  const { spec: { definition }, assets: { manifest } } = cluster;
  const digestOf = (file: string): string | undefined =>
    manifest.files[sharedScriptPath(definition, `lib/${file}`)];
  const joined = await observeJoined(cluster, nodes);
  const changes = joined.flatMap(([nodeSpec, found]) =>
    (found ? hostChanges(definition, nodeSpec, found, cluster.userSecrets) : []).map((text) => ({
      text,
      name: nodeSpec.node.nodeName,
    }))
  );
  const restarts = joined.flatMap(([nodeSpec, found]) =>
    (found ? restartedUnits(definition, nodeSpec, found, digestOf) : []).map((unit) => ({
      unit,
      name: nodeSpec.node.nodeName,
    }))
  );
  const [[first] = [], ...later] = riskyOrder(cluster, joined);
  return [
    ...[...Map.groupBy(changes, ({ text }) => text)].map(([text, all]) =>
      `${listNames(all.map(({ name }) => name), 5)}: ${text}`
    ),
    ...[...Map.groupBy(restarts, ({ unit }) => unit)].map(([unit, all]) =>
      describeRestart(unit, all.map(({ name }) => name))
    ),
    ...linesIf([
      changes.length > 0 && later.length > 0,
      `${first} goes first; the others follow only if it keeps working`,
    ]),
  ];
}

/** One line for a plan. */
export function describeRestart(unit: string, names: readonly string[]): string {
  const effect = unit === "hakube-api-proxy" ? ", which ends open connections to the API" : "";
  return `restarts ${unit} on ${listNames(names, 5)}${effect}`;
}

/** Where the launcher keeps the library of the last boot script. */
const lastLibrary = `${posix.dirname(nodePaths.lastScript)}/lib`;

/** @param digestOf a library file in the assets */
function restartedUnits(
  definition: ClusterDefinition,
  nodeSpec: NodeSpec,
  found: NodeInEffect,
  digestOf: (file: string) => string | undefined,
): string[] {
  const planned = new Map(nodeSpec.files.map(({ path, content }) => [path, sha256(content)]));
  const isOutdated = (unit: string, path: string): boolean =>
    hasMissed(found, unit, path) ||
    planned.has(path) && planned.get(path) !== found.files.get(path)?.sha256;
  const restarts = ({ name: unit, reads: paths = [], script }: Service): boolean => {
    if (unit === "containerd") return restartsContainerd(nodeSpec, found);
    const file = script && paths.includes(script.path) ? script.from : undefined;
    const hasNewCode = file !== undefined &&
      digestOf(file) !== found.files.get(`${lastLibrary}/${file}`)?.sha256;
    // keepalived only reloads.
    return unit !== "keepalived" && found.units.get(unit)?.state === "active" &&
      (hasNewCode || paths.some((path) => isOutdated(unit, path)));
  };
  return listOf("services", definition, nodeSpec.node).filter(restarts).map(({ name }) => name);
}

/**
 * Finds the nodes with pods whose boot script will restart containerd, change the key `host`, or run a changed hook.
 * @returns their names in the order in which they run: one worker, each master, then a tenth of the others at a time
 */
export async function orderRiskyRuns(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
): Promise<string[][]> {
  return riskyOrder(cluster, await observeJoined(cluster, nodes));
}

function riskyOrder(
  { spec: { definition }, userSecrets }: LiveCluster,
  joined: readonly JoinedNode[],
): string[][] {
  const risky = joined.filter(([nodeSpec, found]) =>
    !found || restartsContainerd(nodeSpec, found) ||
    hostChanges(definition, nodeSpec, found, userSecrets).length > 0
  );
  const { master = [], worker = [] } = Object.groupBy(
    risky.map(([{ node }]) => node),
    ({ role }) => role,
  );
  // Workers with other settings, such as those with a GPU, need a trial of their own.
  const groups = [...Map.groupBy(worker, ({ host }) => JSON.stringify(host)).values()].map(namesOf);
  return [
    ...[...groups.flatMap((names) => names.slice(0, 1)), ...namesOf(master)].map((name) => [name]),
    ...splitIntoBatches(
      groups.flatMap((names) => names.slice(1)),
      Math.ceil(worker.length / 10) || 1,
    ),
  ];
}

/** containerd reads its configuration, the proxy and the system's CAs only when it starts. */
function restartsContainerd({ node, files }: NodeSpec, found: NodeInEffect): boolean {
  if (found.units.get("containerd")?.state !== "active") return false;
  const planned = new Map(files.map(({ path, content }) => [path, content]));
  const isReadAtStart = (path: string): boolean =>
    path === nodePaths.containerdConfig || path === nodePaths.containerdProxy ||
    path.startsWith(`${nodePaths.trustedCAs[node.packageManager]}/`);
  return [...planned.keys(), ...found.files.keys()].filter(isReadAtStart).some((path) => {
    const content = planned.get(path);
    return (content && sha256(content)) !== found.files.get(path)?.sha256 ||
      hasMissed(found, "containerd", path);
  });
}
