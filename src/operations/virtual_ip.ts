import { oldAddresses } from "../assets/cluster_settings.ts";
import type { LiveCluster } from "../cluster/live_cluster.ts";
import { observe } from "../cluster/observe.ts";
import type { EtcdMember } from "../cluster/facts/etcd_members.ts";
import { etcd } from "../cluster/facts/facts.ts";
import { unlessDown } from "../cluster/required_facts.ts";
import {
  allNodes,
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../definition/cluster_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { peerUrl } from "../spec/etcd_environment.ts";
import { quote } from "../text.ts";
import { AssetsError, ConnectionError, PreconditionError } from "../errors.ts";
import type { Stage } from "./plan.ts";
import { oneByOne } from "./stage_runs.ts";

/** What has to happen before keepalived on the masters gets a new list of peers. */
export interface AddressRelease {
  readonly stages: readonly Stage[];
  /** About machines on which keepalived stays enabled. */
  readonly notes: readonly string[];
}

export const noRelease: AddressRelease = { stages: [], notes: [] };

/** The nodes that `hakube reset` removes. */
interface Leaving {
  readonly names: readonly string[];
  /** Whether hakube may log in to them. */
  readonly cleans: boolean;
}

/**
 * Plans to stop keepalived on masters that etcd knows and the definition does not. If their peers forgot them first, two
 * machines would have the virtual IP. Masters in the definition need no stage, because cleaning stops their keepalived.
 * @throws PreconditionError if a master that leaves is running, and hakube cannot log in
 */
export async function planAddressRelease(
  cluster: LiveCluster,
  leaving: Leaving = { names: [], cleans: true },
): Promise<AddressRelease> {
  const { spec, assets: { clusterRecord }, runs } = cluster;
  const { definition } = spec;
  if (definition.loadBalancer.type !== "keepalived" || clusterRecord === undefined) {
    return noRelease;
  }
  // The masters do not share this address yet. After a move away from it that did not finish, they still do.
  if (oldAddresses({ settings: clusterRecord.settings }, spec).length > 0) return noRelease;
  const reached: NodeDefinition[] = [];
  const notes: string[] = [];
  const seen = await observe(cluster, { etcd });
  for (const member of unlessDown(seen.etcd) ?? []) {
    const defined = definition.masters.find((master) => peerUrl(master) === member.peerUrl);
    const node = defined ?? formerMaster(definition, member);
    if (node === undefined) continue;
    const isNamed = [node.nodeName, member.id].some((name) => leaving.names.includes(name));
    if (defined !== undefined && !isNamed) continue;
    if (isNamed && !leaving.cleans) {
      notes.push(keepalivedNote(node));
      continue;
    }
    const failure = defined ? runs.failures.get(node.nodeName) : await logIn(cluster, node);
    if (failure !== undefined && member.isRunning) throw stillRunningError(node, failure);
    if (failure !== undefined) notes.push(keepalivedNote(node));
    else if (defined === undefined) reached.push(node);
  }
  return { stages: reached.length === 0 ? [] : [releaseStage(cluster, reached)], notes };
}

/**
 * Guesses the entry that a master had in the definition: etcd knows its address, and the login is that of the others.
 * @returns undefined if another node has the address now
 */
function formerMaster(
  definition: ClusterDefinition,
  { id, name, peerUrl }: EtcdMember,
): NodeDefinition | undefined {
  const [, address] = /^https:\/\/(\d{1,3}(?:\.\d{1,3}){3}):\d+$/.exec(peerUrl) ?? [];
  const [model] = definition.masters;
  const nodes = allNodes(definition);
  if (address === undefined || model === undefined) return undefined;
  if (nodes.some(({ privateIP }) => privateIP === address)) return undefined;
  // The name becomes part of a script and of a path.
  const isUsable = /^[a-z0-9][a-z0-9.-]{0,252}$/.test(name) && !namesOf(nodes).includes(name);
  return {
    ...model,
    nodeName: isUsable ? name : id,
    privateIP: address,
    privateIPs: [address],
    publicIP: address,
    ssh: { ...model.ssh, host: address, hostKey: undefined },
  };
}

type LoginFailure = ConnectionError | AssetsError;

/** @returns why that was not possible. An AssetsError means that the machine belongs to another cluster */
async function logIn(
  cluster: LiveCluster,
  node: NodeDefinition,
): Promise<LoginFailure | undefined> {
  const failure = await cluster.connect([node]).then(
    () => cluster.runs.failures.get(node.nodeName),
    (error: unknown) => {
      if (error instanceof ConnectionError || error instanceof AssetsError) return error;
      throw error;
    },
  );
  // Otherwise it would count as a node that the change leaves out.
  if (failure !== undefined) await cluster.runs.disconnect(node.nodeName);
  return failure;
}

function releaseStage({ spec, runs }: LiveCluster, nodes: readonly NodeDefinition[]): Stage {
  const { definition } = spec;
  const names = namesOf(nodes);
  return {
    title: "stop keepalived on masters that are not in the definition",
    details: nodes.map(({ nodeName, privateIP }) => `${nodeName} (${privateIP})`),
    spec: clusterSpec({ ...definition, masters: [...definition.masters, ...nodes] }),
    runs: oneByOne({ script: "release_address", nodes: names, isLast: true }),
    // The user may switch these machines off while the other stages run.
    async after() {
      for (const name of names) await runs.disconnect(name);
    },
  };
}

function keepalivedNote({ nodeName, privateIP }: NodeDefinition): string {
  return `hakube does not stop keepalived on ${nodeName} (${privateIP}). Keep the machine off until you ` +
    "have wiped it, because it could take the virtual IP.";
}

/** A master that leaves is running, and refuses the login. */
export function stillRunningError(
  { nodeName, privateIP }: NodeDefinition,
  cause: Error,
): PreconditionError {
  return new PreconditionError(
    `${
      quote(nodeName)
    } still runs at ${privateIP} and could keep the virtual IP, but hakube cannot ` +
      `log in to stop keepalived: ${cause.message}`,
    [
      "switch the machine off, and run the same command again",
      `or give it an entry in the definition with which hakube can log in, and run: hakube reset DEFINITION ${nodeName}`,
      `or run "systemctl disable --now keepalived" there, and then: hakube reset --no-clean DEFINITION ${nodeName}`,
    ],
  );
}
