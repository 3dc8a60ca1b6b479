import type { Administrator } from "../../cluster/administrator.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { ClusterShape, Scenario, ScenarioOnCluster } from "./scenario.ts";

/** What a chain of scenarios needs from the lab. */
export interface ClusterSource {
  install(shape: ClusterShape): Promise<Administrator>;
  /** Throws unless the cluster is healthy. */
  check(admin: Administrator): Promise<void>;
  /** Deletes what a scenario has created in the cluster. */
  clear(admin: Administrator): Promise<void>;
  remove(admin: Administrator): Promise<void>;
}

/** Runs scenarios one after another, and gives each the cluster of the one before if it fits. */
export class SharedCluster {
  #current:
    | { admin: Administrator; shape: ClusterShape | "nothing"; passed: Scenario[] }
    | undefined;

  constructor(readonly source: ClusterSource) {}

  /** After a failure the cluster is removed, because nobody knows its state. */
  async run(scenario: Scenario, addMetric: AddMetric): Promise<void> {
    if (scenario.cluster === undefined) {
      await this.remove();
      return await scenario.run(addMetric);
    }
    try {
      if (!this.#fits(scenario)) {
        await this.remove();
        for (const before of scenario.follows ?? []) await this.#runOnCluster(before, () => {});
      }
      await this.#runOnCluster(scenario, addMetric);
    } catch (error) {
      await this.remove();
      throw error;
    }
  }

  async remove(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    if (current !== undefined) await this.source.remove(current.admin);
  }

  #fits({ cluster, follows = [] }: ScenarioOnCluster): boolean {
    if (this.#current?.shape !== cluster) return false;
    const passed = this.#current.passed.filter((one) => follows.some((other) => other === one));
    return follows.every((one, index) => one === passed[index]);
  }

  async #runOnCluster(scenario: ScenarioOnCluster, addMetric: AddMetric): Promise<void> {
    const { cluster: shape, leaves = shape } = scenario;
    if (this.#current !== undefined) await this.source.clear(this.#current.admin);
    const current = this.#current ??= {
      admin: await this.source.install(shape),
      shape,
      passed: [],
    };
    await scenario.run(current.admin, addMetric);
    await this.source.check(current.admin);
    current.shape = leaves;
    current.passed.push(scenario);
  }
}
