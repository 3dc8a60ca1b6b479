import type { ClusterRecord } from "../assets/cluster_record.ts";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { ConnectionError } from "../errors.ts";
import { type History, newestHistory } from "../runs/history.ts";
import type { NodeGreeting } from "../runs/launcher.ts";
import { quote } from "../text.ts";

/**
 * A node that was removed stays out until someone names it. hakube does not log in to its machine, so no command can give it a
 * credential. Three places know such nodes:
 * - etcd, which a restore takes back
 * - the history on the masters, which is lost with them. It also knows who has let a node return
 * - `cluster.json`, of which a colleague may have an old copy
 */

const prefix = "membership of ";

/** The part of the history that says whether a node was `removed`, or has `returned`. */
export function membershipOf(node: string): string {
  return `${prefix}${node}`;
}

/** What a master that answers knows about removed nodes. */
export type MasterMemory = Pick<NodeGreeting, "removedNodes" | "changes" | "initialised">;

/** The two ways on, for a removed node that the definition still has. */
export function removedHints(name: string): string[] {
  return [
    `delete ${name} from the definition`,
    `or, only if you trust its machine, bring it back: hakube install DEFINITION ${name}`,
  ];
}

/** Whether hakube stays away from a node because it was removed. */
export function isRemoved(failures: ReadonlyMap<string, ConnectionError>, name: string): boolean {
  return failures.get(name)?.failure === "removed";
}

/** A command for all nodes goes on without a removed one. But one that names it could not do what the user wants. */
export function assertNoneRemoved(
  failures: ReadonlyMap<string, ConnectionError>,
  names: readonly string[],
): void {
  for (const name of names) if (isRemoved(failures, name)) throw failures.get(name);
}

/** Knows the removed nodes of a cluster, and refuses the login to them. */
export class RemovedNodes {
  names: readonly string[];
  readonly #recorded: readonly string[];

  /** @param admitted names of the nodes to log in to in any case */
  constructor(
    record: Pick<ClusterRecord, "removedNodes"> | undefined,
    readonly admitted: readonly string[] = [],
  ) {
    this.names = this.#recorded = record?.removedNodes ?? [];
  }

  /** Adds what the masters know. @param masters those that have answered, by name */
  learn(masters: ReadonlyMap<string, MasterMemory>, clusterId: string): void {
    const inEtcd = [...masters.values()].flatMap(({ removedNodes }) => removedNodes);
    // A removed master must not vouch for itself.
    const texts = [...masters].flatMap(([name, { changes }]) =>
      inEtcd.includes(name) ? [] : changes
    );
    const history = newestHistory(texts, clusterId);
    // Earlier releases have written this before the removal, which may have failed. Then the cluster still needs such a master.
    const inHistory = removedIn(history).filter((name) => masters.get(name)?.initialised !== "yes");
    this.names = [...new Set([...this.#recorded, ...inEtcd, ...inHistory])]
      .filter((name) => history.parts[membershipOf(name)] !== "returned").sort();
  }

  /** @returns why hakube does not log in to this node; undefined if it does */
  refusal(name: string): ConnectionError | undefined {
    if (!this.names.includes(name) || this.admitted.includes(name)) return undefined;
    const message = `${quote(name)} was removed from the cluster, and stays out`;
    return new ConnectionError("removed", message, removedHints(name));
  }

  /** Makes a login fail for removed nodes. */
  guard<Connection>(
    connect: (node: NodeDefinition) => Promise<Connection>,
  ): (node: NodeDefinition) => Promise<Connection> {
    return (node) => {
      const refusal = this.refusal(node.nodeName);
      return refusal === undefined ? connect(node) : Promise.reject(refusal);
    };
  }
}

/** The names become part of commands, so they must look like those of nodes. */
function removedIn({ parts }: History): string[] {
  return Object.keys(parts).filter((part) => part.startsWith(prefix) && parts[part] === "removed")
    .map((part) => part.slice(prefix.length)).filter((name) => /^[a-z0-9][a-z0-9.-]*$/.test(name));
}
