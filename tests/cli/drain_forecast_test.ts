import assert from "node:assert/strict";
import { valueAt } from "../../src/definition/json_path.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { documentsIn } from "../support/json_documents.ts";

/** Tests that plans say what their drains would break. */

const workloads = {
  nodes: "complete",
  pods: "default\tdebug\tw0\tRunning\t\t\t\t\t\t\t\ncomplete",
  budgets: "complete",
  volumes: "complete",
};
const line = "  w0: Pod default/debug has no controller, so nothing would create it again\n";

Deno.test("each plan with a drain has its forecast, as text and as JSON", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.answers = { workloads };
  const assertForecast = async (...words: string[]) => {
    const { stderr } = await cluster.succeed(...words, "--dry-run");
    assert.ok(stderr.includes(`The drain will fail unless this changes:\n${line}`), stderr);
    const { stdout } = await cluster.hakube(...words, "--dry-run", "--json");
    const plan = documentsIn(stdout).find(({ kind }) => kind.endsWith("Plan"));
    assert.equal(valueAt(plan, ["drainRisks", 0, "object"]), "Pod/debug");
  };
  await assertForecast("reboot");
  await assertForecast("reset", "w0");
  assert.doesNotMatch((await cluster.hakube("reboot", "m1", "--dry-run")).stderr, /debug/);
  const forced = await cluster.hakube("reset", "w0", "--force", "--dry-run");
  assert.ok(forced.stderr.includes(`pods are deleted despite this:\n${line}`), forced.stderr);
  await cluster.edit({ kubernetesVersion: "1.36.1" });
  await assertForecast("upgrade");
  await assertForecast("apply");
  await cluster.edit({ kubernetesVersion: "1.36.0", workers: [] });
  await assertForecast("apply", "--remove-nodes");
});

Deno.test("a plan says so if it has no forecast", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.answers = { workloads: { ...workloads, budgets: "" } };
  const { stderr } = await cluster.succeed("reboot", "--dry-run");
  assert.match(stderr, /hakube cannot say what the drain would break/);
});
