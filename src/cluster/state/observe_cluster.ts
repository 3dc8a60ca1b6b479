import { mapLimit } from "../../concurrency.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { ConnectionError } from "../../errors.ts";
import { findNetworkProvider } from "../../plan/network/network_providers.ts";
import type { ClusterPlan, NodePlan } from "../../plan/plan.ts";
import type { SshConnection } from "../../ports.ts";
import { parseMasterState } from "./master_state.ts";
import { type NetworkInEffect, parseNetworkInEffect } from "./network_in_effect.ts";
import { type NodeInEffect, observedPaths, parseNodeInEffect } from "./node_in_effect.ts";
import {
  apiAddresses,
  askMaster,
  type MasterObservation,
  type ReachedMaster,
} from "./observe_masters.ts";
import { openStateSession, type StateSession } from "./state_protocol.ts";
import { parseStoredState, type StoredState } from "./stored_state.ts";

/** What is in effect in a cluster. `status`, `diff --against nodes` and `apply` all read it in the same way. */
export interface ObservedState {
  /** All masters, in the definition's order. */
  readonly masters: readonly MasterObservation[];
  /** The nodes that answered, by name. */
  readonly nodes: ReadonlyMap<string, NodeInEffect>;
  /** Why the others did not, by name. */
  readonly failures: ReadonlyMap<string, ConnectionError>;
  /** undefined: no API server answered. */
  readonly stored: StoredState | undefined;
  /** Only if the definition or the cluster has settings for the pod network. */
  readonly network?: NetworkInEffect | undefined;
  /** The target version of a `kubeadm upgrade apply` that did not finish; usually empty. */
  readonly upgrading: string;
}

export interface ObserveOptions {
  /** Logs in to a node, or uses an open connection. @throws ConnectionError */
  readonly withConnection: (
    node: NodeDefinition,
    use: (connection: SshConnection) => Promise<void>,
  ) => Promise<void>;
  /** Text of `lib/sessions/state.sh`. */
  readonly program: string;
  /** How many nodes are read at a time, in addition to the masters. */
  readonly concurrency: number;
}

/** Reads all masters and these workers, with one session each. A node that fails does not affect the others. */
export async function observeCluster(
  plan: ClusterPlan,
  workers: readonly NodeDefinition[],
  options: ObserveOptions,
): Promise<ObservedState> {
  const observer = new Observer(plan, options);
  const selected = new Set(workers.map(({ nodeName }) => nodeName));
  await Promise.all([
    ...plan.nodes.filter(({ node }) => node.role === "master").map((one) => observer.visit(one)),
    mapLimit(
      plan.nodes.filter(({ node }) => node.role === "worker" && selected.has(node.nodeName)),
      options.concurrency,
      (one) => observer.visit(one),
    ),
  ]);
  return observer.result();
}

class Observer {
  readonly #masters = new Map<string, ReachedMaster>();
  readonly #nodes = new Map<string, NodeInEffect>();
  readonly #failures = new Map<string, ConnectionError>();
  #stored: StoredState | undefined;
  #network: NetworkInEffect | undefined;
  #upgrading = "";
  /** Whether the first master that was asked has seen a working cluster. */
  #isWell: Promise<boolean> | undefined;

  constructor(readonly plan: ClusterPlan, readonly options: ObserveOptions) {}

  async visit(nodePlan: NodePlan): Promise<void> {
    const { node } = nodePlan;
    try {
      await this.options.withConnection(node, async (connection) => {
        await using session = await openStateSession(
          connection,
          this.options.program,
          node.nodeName,
        );
        if (node.role === "master") return await this.#readMaster(session, nodePlan);
        await this.#readNode(session, nodePlan);
      });
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.#failures.set(node.nodeName, error);
      this.#nodes.delete(node.nodeName);
    }
  }

  async #readNode(session: StateSession, nodePlan: NodePlan): Promise<void> {
    const answer = await session.ask("in_effect", ...observedPaths(nodePlan));
    this.#nodes.set(nodePlan.node.nodeName, parseNodeInEffect(answer));
  }

  /** Questions about the whole cluster are expensive. The other masters get them only if the first one sees a problem. */
  async #readMaster(session: StateSession, nodePlan: NodePlan): Promise<void> {
    const { node } = nodePlan;
    if (this.#isWell === undefined) {
      const reading = this.#readNode(session, nodePlan).then(() =>
        this.#readCluster(session, node)
      );
      this.#isWell = reading.catch(() => false);
      return void await reading;
    }
    await this.#readNode(session, nodePlan);
    const own = await session.ask("master", ...apiAddresses(this.plan.definition));
    const unknown = { failure: undefined, etcd: undefined, cluster: undefined };
    this.#masters.set(node.nodeName, { ...unknown, node, master: parseMasterState(own) });
    if (!await this.#isWell) await this.#readCluster(session, node);
  }

  /** @returns whether the API and all etcd members work */
  async #readCluster(session: StateSession, node: NodeDefinition): Promise<boolean> {
    const master = await askMaster(session, node, this.plan.definition);
    this.#masters.set(node.nodeName, master);
    if (master.cluster === undefined) return false;
    const answer = await session.ask("stored");
    this.#stored ??= parseStoredState(answer);
    this.#network ??= await this.#readNetwork(session);
    this.#upgrading ||= answer.upgrading.trim();
    const healthy = master.etcd?.filter(({ isHealthy }) => isHealthy).length;
    const { length } = this.plan.definition.masters;
    return this.#stored !== undefined && healthy === length && master.etcd?.length === length;
  }

  async #readNetwork(session: StateSession): Promise<NetworkInEffect | undefined> {
    const { definition } = this.plan;
    const provider = findNetworkProvider(definition);
    const stored = this.#stored?.network;
    if (!provider || stored === undefined || (stored === "" && !definition.podNetwork)) {
      return undefined;
    }
    const { objects } = await session.ask("pod_network", provider.namespace);
    return parseNetworkInEffect(provider, objects, stored);
  }

  result(): ObservedState {
    return {
      masters: this.plan.definition.masters.flatMap((node): MasterObservation[] => {
        const failure = this.#failures.get(node.nodeName);
        const observation = failure ? { node, failure } : this.#masters.get(node.nodeName);
        return observation === undefined ? [] : [observation];
      }),
      nodes: this.#nodes,
      failures: this.#failures,
      stored: this.#stored,
      network: this.#network,
      upgrading: this.#upgrading,
    };
  }
}
