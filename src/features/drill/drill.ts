import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { formatEndpoint } from "../../definition/endpoint.ts";
import { ConnectionError, PreconditionError } from "../../errors.ts";
import type { Clock } from "../../ports.ts";
import type { ConnectedNode } from "../../runs/connect_nodes.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import type { ScriptRuns } from "../../runs/script_runs.ts";
import type { RunSequence } from "../../operations/sequence.ts";
import { AvailabilityProbe } from "./availability_probe.ts";
import { createMasterReport, type MasterDrillReport } from "./drill_report.ts";

/** After this time a stopped master starts again by itself. Including the start, that takes at most three minutes. */
const restoreSeconds = 150;

/**
 * How long each master stays down: a bit longer than the API may be unavailable. So the API has to recover without the
 * master, not because it came back.
 */
export function downSeconds(maxSeconds: number): number {
  return maxSeconds + 5;
}

export interface DrillOptions {
  readonly definition: ClusterDefinition;
  readonly runs: ScriptRuns;
  readonly clock: Clock;
  /** @throws if the cluster cannot afford to lose a master, even after a while */
  readonly waitUntilMayStop: () => Promise<unknown>;
  /** Text of `lib/sessions/availability_probe.sh`. */
  readonly probeProgram: string;
  /** How long writes to the API may fail. */
  readonly maxSeconds: number;
}

/** Stops one master after another, and measures the availability of the API. */
export class Drill {
  /** The measurements so far. */
  readonly reports: MasterDrillReport[] = [];
  readonly #options: DrillOptions;

  constructor(options: DrillOptions) {
    this.#options = options;
  }

  /**
   * Stops all masters, one after another, until one does not come back. {@link reports} is valid even if this throws.
   * @throws PreconditionError when a master may not be stopped; ConnectionError
   */
  async run(sequence: RunSequence): Promise<void> {
    for (const node of this.#options.definition.masters) {
      if (sequence.failed !== undefined) return;
      await this.#options.waitUntilMayStop();
      sequence.add(await this.#stopMaster(node));
    }
  }

  async #stopMaster(node: NodeDefinition): Promise<NodeOutcome> {
    const { definition, runs, clock, probeProgram, maxSeconds } = this.#options;
    const loadBalancer = formatEndpoint(definition.masterLoadBalancerAddress);
    const { connection, node: { nodeName: observer } } = this.#connectedNode(
      this.#observerOf(node),
    );
    await using probe = await AvailabilityProbe.start({
      connection,
      nodeName: observer,
      program: probeProgram,
      loadBalancer,
      clock,
    });
    if (!await probe.waitUntilStable(10, 60)) {
      throw new PreconditionError(
        `cannot stop "${node.nodeName}": writes from "${observer}" through the load balancer ` +
          `${loadBalancer} fail already`,
        ["to find the cause: hakube status DEFINITION, or hakube verify DEFINITION"],
      );
    }
    const marks: Record<string, number> = {};
    const outcome = await runs.run(
      node.nodeName,
      "drill",
      { holdSeconds: `${downSeconds(maxSeconds)}`, restoreSeconds: `${restoreSeconds}` },
      (name) => marks[name] ??= probe.now(),
    );
    if (outcome.state === "ok") await probe.waitUntilStable(20, 60);
    const { stopping, restored } = marks;
    // Without a connection, or when the user detaches, do not wait for the probe's results.
    const isFollowed = outcome.state !== "detached" && outcome.state !== "disconnected";
    if (stopping === undefined || !isFollowed) return outcome;
    const readable = await probe.stop();
    this.reports.push(createMasterReport({
      master: node.nodeName,
      observer,
      marks: { ...marks, stopping, restored: restored ?? probe.now() },
      writes: probe.writes,
      readable,
    }));
    return outcome;
  }

  /**
   * The next master in the definition measures while this one is down. If each node has its own load balancer, that master
   * would only see its own API server. So the stopped master measures how long it takes to reach another one.
   */
  #observerOf(node: NodeDefinition): NodeDefinition {
    const { masters, loadBalancer } = this.#options.definition;
    if (loadBalancer.type === "local") return node;
    const index = masters.findIndex(({ nodeName }) => nodeName === node.nodeName);
    const next = masters[(index + 1) % masters.length];
    if (next === undefined) throw new Error("the definition has no masters");
    return next;
  }

  /** @throws ConnectionError when it is unreachable */
  #connectedNode({ nodeName }: NodeDefinition): ConnectedNode {
    const { nodes, failures } = this.#options.runs;
    const connected = nodes.get(nodeName);
    if (connected !== undefined) return connected;
    throw failures.get(nodeName) ?? new ConnectionError("lost", `not connected to "${nodeName}"`);
  }
}
