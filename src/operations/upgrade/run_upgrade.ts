import type { OperationName } from "../../plan/operations.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import type { ScriptInputs, ScriptRuns } from "../../runs/script_runs.ts";
import { OperationSequence } from "../sequence.ts";
import type { UpgradePlan } from "./plan_upgrade.ts";

export interface UpgradeOptions {
  /** How long to wait for a node to drain. */
  readonly drainSeconds: number;
  /** Renews all certificates after a successful upgrade. */
  readonly renew: () => Promise<NodeOutcome[]>;
}

/**
 * Carries out an upgrade, and starts nothing new after a failure.
 * @param coordinator name of the master that drains workers
 * @returns one outcome per node
 */
export async function runUpgrade(
  runs: Pick<ScriptRuns, "run">,
  plan: UpgradePlan,
  coordinator: string,
  options: UpgradeOptions,
): Promise<NodeOutcome[]> {
  const upgrade = new Upgrade(runs, options);
  for (const { node } of plan.etcd) await upgrade.run(node, "upgrade_etcd");
  for (const { node, apply } of plan.masters) {
    await upgrade.run(node, "upgrade_node", { apply: apply ? "yes" : "no" });
  }
  for (const batch of plan.workers) {
    await upgrade.runBatch(batch.map(({ node }) => node), coordinator);
  }
  await upgrade.renewCertificates();
  return upgrade.outcomes;
}

class Upgrade {
  readonly #options: UpgradeOptions;
  readonly #sequence: OperationSequence;

  constructor(runs: Pick<ScriptRuns, "run">, options: UpgradeOptions) {
    this.#options = options;
    this.#sequence = new OperationSequence(runs);
  }

  get outcomes(): NodeOutcome[] {
    return this.#sequence.outcomes;
  }

  /** Runs an operation on a node, or skips it after a failure. */
  async run(node: string, operation: OperationName, inputs: ScriptInputs = {}): Promise<void> {
    const drainSeconds = `${this.#options.drainSeconds}`;
    await this.#sequence.run(node, operation, { drainSeconds, apply: "no", ...inputs });
  }

  /** kubeadm has renewed the certificates that it manages. This renews the others, which restarts etcd once more. */
  async renewCertificates(): Promise<void> {
    const { renew } = this.#options;
    if (this.#sequence.failed !== undefined) return;
    for (const outcome of await renew()) this.#sequence.add(outcome);
  }

  /** Upgrades workers at the same time. */
  async runBatch(nodes: readonly string[], coordinator: string): Promise<void> {
    const { drainSeconds } = this.#options;
    await this.#sequence.runDrained(
      nodes,
      coordinator,
      drainSeconds,
      (node) => this.run(node, "upgrade_node"),
    );
  }
}
