import assert from "node:assert/strict";
import type { Administrator } from "../../lab/cluster/administrator.ts";
import type { Scenario, ScenarioOnCluster } from "../../lab/scenarios/operations/scenario.ts";
import { SharedCluster } from "../../lab/scenarios/operations/shared_cluster.ts";

const [small, large] = [{ names: ["m0"] }, { names: ["m0", "w0"] }];
const text = { title: "", what: "" };

/** Runs scenarios without machines, and returns all that happened. */
async function runAll(scenarios: readonly Scenario[], unhealthyAfter = ""): Promise<string> {
  const log: string[] = [];
  const note = (word: string) => Promise.resolve(void log.push(word));
  const cluster = new SharedCluster({
    install: ({ names }) => note(`install-${names.length}`).then(() => ({}) as Administrator),
    check: () => log.at(-1) === unhealthyAfter ? Promise.reject(new Error()) : note("status"),
    clear: () => note("clear"),
    remove: () => note("remove"),
  });
  for (const scenario of scenarios) {
    await cluster.run(scenario, (name) => log.push(name)).catch(() => log.push("FAILED"));
  }
  await cluster.remove();
  return log.join(" ");
}

function link(id: string, others: Partial<ScenarioOnCluster> = {}): ScenarioOnCluster {
  const run: ScenarioOnCluster["run"] = (_, addMetric) => Promise.resolve(addMetric(id, 0));
  return { id, ...text, cluster: small, run, ...others };
}

Deno.test("scenarios share a cluster as long as it is the one that they need", async () => {
  assert.equal(
    await runAll([
      link("a"),
      link("b", { leaves: large }),
      link("c", { cluster: large }),
      link("d"),
    ]),
    "install-1 a status clear b status clear c status remove install-1 d status remove",
  );
});

Deno.test("a cluster goes before a scenario with its own machines, and after one that leaves nothing", async () => {
  const own: Scenario = { id: "", ...text, run: (add) => Promise.resolve(add("own", 0)) };
  assert.equal(
    await runAll([link("a", { leaves: "nothing" }), link("b"), own]),
    "install-1 a status remove install-1 b status remove own",
  );
});

Deno.test("a scenario that leaves its cluster unhealthy fails, and the next one gets a new cluster", async () => {
  assert.equal(
    await runAll([link("a"), link("b")], "a"),
    "install-1 a remove FAILED install-1 b status remove",
  );
});

Deno.test("what a scenario follows runs once, in its order, and adds no metrics to it", async () => {
  const [a, b] = [link("a"), link("b")];
  const last = link("c", { follows: [a, b] });
  const alone = "install-1 status clear status clear c status remove";
  assert.equal(await runAll([last]), alone);
  assert.equal(await runAll([b, last]), `install-1 b status remove ${alone}`);
  assert.equal(
    await runAll([a, b, last]),
    "install-1 a status clear b status clear c status remove",
  );
});
