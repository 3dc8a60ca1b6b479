import assert from "node:assert/strict";
import { valueAt } from "../../src/definition/json_path.ts";
import { exitCodes } from "../../src/errors.ts";
import { definitionPath } from "../support/fakes/installed_site.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { typingPrompter } from "../support/fakes/typing_prompter.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";
import { documentsIn } from "../support/json_documents.ts";

/** Tests that plans say what their drains would break, and that no budget is overridden without consent. */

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

Deno.test("no drain starts if the budgets cannot be read", async () => {
  const cluster = await SimulatedCluster.install();
  for (const budgets of ["", "store\tdb\t{}\tdamaged\ncomplete"]) {
    cluster.answers = { workloads: { ...workloads, budgets } };
    for (const option of ["--dry-run", "--yes"]) {
      const { code, stderr } = await cluster.hakube("reboot", option);
      assert.deepEqual([code, cluster.runs], [exitCodes["check-failed"], []], stderr);
      assert.match(stderr, /no API server has listed all pods and PodDisruptionBudgets/);
    }
  }
  const told = watchOverrides(cluster);
  await cluster.succeed("reboot", "--yes", "--override-budgets");
  await cluster.succeed("reset", "w0", "--yes", "--force");
  assert.deepEqual([...told], []);
});

/** Collects the budgets that scripts may override. */
function watchOverrides(cluster: SimulatedCluster): Set<string> {
  const told = new Set<string>();
  cluster.onRun = (bundle) => {
    const { overriddenBudgets } = JSON.parse(bundle.get("run.json") ?? "");
    if (overriddenBudgets !== undefined) told.add(overriddenBudgets);
    return true;
  };
  return told;
}

/** One pod on this node, and its budget. */
function guardedPod(node: string, kind: string, disruptionsAllowed: number): object {
  const table = (...fields: unknown[]): string =>
    `${
      fields.map((one) => typeof one === "string" ? one : JSON.stringify(one)).join("\t")
    }\ncomplete`;
  const owners = [{ kind, name: "db", controller: true }];
  const status = { disruptionsAllowed, currentHealthy: 1, desiredHealthy: 1 };
  return {
    ...workloads,
    pods: table("store", "db-0", node, "Running", "", {}, owners, "", "", "", { status: "True" }),
    budgets: table("store", "db", { selector: {} }, status),
  };
}

const machine = (nodeName: string, last: number, more: object = {}): object => (
  { nodeName, privateIP: `10.88.0.${last}`, sshHostKey: validHostKey, ...more }
);

/** Neither `--yes` nor a dry run passes, and with the option the scripts get only this budget. */
async function assertNeedsOption(cluster: SimulatedCluster, ...words: string[]): Promise<void> {
  for (const option of ["--yes", "--dry-run"]) {
    const { code, stderr } = await cluster.hakube(...words, option);
    assert.deepEqual([code, cluster.runs], [exitCodes.usage, []], stderr);
    assert.match(
      stderr,
      /cannot keep these PodDisruptionBudgets: store\/db\n[^]*--override-budgets/,
    );
  }
  const told = watchOverrides(cluster);
  const { stderr } = await cluster.succeed(...words, "--yes", "--override-budgets");
  assert.match(stderr, / overriddenBudgets=store\/db$/m);
  assert.deepEqual([...told], ["store/db"]);
}

Deno.test("each command that drains stops before a budget that it cannot keep", async () => {
  const single = { masters: [machine("m0", 10, { schedulable: true })], workers: [] };
  const two = { workers: [machine("w0", 20), machine("w1", 21)] };
  for (const [node, changes] of [["m0", single], ["w0", {}], ["w0", two]] as const) {
    const cluster = await SimulatedCluster.install(undefined, changes);
    cluster.answers = { workloads: guardedPod(node, "StatefulSet", 0) };
    await assertNeedsOption(cluster, "reboot");
    await cluster.edit({ kubernetesVersion: "1.36.1" });
    await assertNeedsOption(cluster, changes === two ? "upgrade" : "apply");
    await assertNeedsOption(cluster, "rollback");
    if (changes === single) continue;
    if (changes === two) {
      await cluster.edit({ kubernetesVersion: "1.36.0", workers: [machine("w1", 21)] });
      await assertNeedsOption(cluster, "apply", "--remove-nodes");
    } else await assertNeedsOption(cluster, "reset", "w0");
  }
});

Deno.test("a budget cannot be kept if all nodes for its pods leave, one after another", async () => {
  const cluster = await SimulatedCluster.install(undefined, {
    workers: [machine("w0", 20), machine("w1", 21)],
  });
  const [first, second] = ["w0", "w1"].map((node) => guardedPod(node, "StatefulSet", 1));
  const pods = `${valueAt(first, ["pods"])}`.replace("complete", `${valueAt(second, ["pods"])}`);
  cluster.answers = { workloads: { ...first, pods } };
  await cluster.succeed("reset", "w0", "--dry-run");
  await assertNeedsOption(cluster, "reset", "w0", "w1");
});

Deno.test("a budget that the drain can keep needs no consent, and is never overridden", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.answers = { workloads: guardedPod("w0", "StatefulSet", 1) };
  const told = watchOverrides(cluster);
  await cluster.succeed("reboot", "--yes");
  await cluster.succeed("reboot", "--yes", "--override-budgets");
  assert.deepEqual([...told], []);
});

Deno.test("in a terminal, a question of its own names the budgets, and Enter means no", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.answers = { workloads: guardedPod("w0", "StatefulSet", 0) };
  const told = watchOverrides(cluster);
  const reboot = async (...answers: string[]) => {
    const prompter = typingPrompter(answers);
    const screen = { hasInput: true, hasMessages: true, show: () => Promise.resolve() };
    const { code } = await cluster.run(["reboot", "--file", definitionPath], { prompter, screen });
    assert.match(prompter.questions[0] ?? "", /PodDisruptionBudgets: store\/db\. Delete their/);
    return [code, prompter.questions.length, [...told]];
  };
  assert.deepEqual(await reboot(""), [exitCodes.interrupted, 1, []]);
  assert.deepEqual(await reboot("yes", "no"), [exitCodes.interrupted, 2, []]);
  assert.deepEqual(await reboot("yes", "yes"), [0, 2, ["store/db"]]);
});

Deno.test("a new NoExecute taint needs consent if it evicts more than a budget allows", async () => {
  const cluster = await SimulatedCluster.install(undefined, {
    workers: [machine("w0", 20), machine("w1", 21)],
  });
  const taints = [{ key: "gpu", effect: "NoExecute" }];
  await cluster.edit({ workers: [machine("w0", 20, { taints }), machine("w1", 21)] });
  cluster.answers = { workloads: guardedPod("w0", "StatefulSet", 0) };
  const { code, stderr } = await cluster.hakube("apply", "--yes");
  assert.deepEqual([code, cluster.runs], [exitCodes.usage, []], stderr);
  assert.match(stderr, /NoExecute taint evicts pods despite these PodDisruptionBudgets: store\/db/);
  await cluster.succeed("apply", "--dry-run", "--override-budgets");
  cluster.answers = { workloads: guardedPod("w0", "StatefulSet", 1) };
  await cluster.succeed("apply", "--dry-run");
});

Deno.test("a plan promises no failure for the budget of an operator", async () => {
  const cluster = await SimulatedCluster.install(undefined, {
    workers: [machine("w0", 20), machine("w1", 21)],
  });
  cluster.answers = { workloads: guardedPod("w0", "InstanceManager", 0) };
  const { stderr } = await cluster.succeed("reboot", "--dry-run");
  assert.match(
    stderr,
    /may have to wait:\n {2}w0: PodDisruptionBudget store\/db .* until its operator lifts it/,
  );
  assert.doesNotMatch(stderr, /will fail|No other node/);
});
