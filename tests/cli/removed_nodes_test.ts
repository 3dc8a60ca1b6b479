import assert from "node:assert/strict";
import type { ClusterStatus } from "../../src/cluster/cluster_status.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";
import { changingCommands, prepareCommand } from "../support/in_process/changing_commands.ts";

/** A removed node stays out until someone names it. */

const recordPath = "/site/assets/cluster.json";
const workers = [0, 1].map((number) => ({
  nodeName: `w${number}`,
  privateIP: `10.88.0.2${number}`,
  sshHostKey: validHostKey,
}));

/** Removes a node as the guide says for an intruder, whose machine is then switched on again. */
async function withRemoved(name: string) {
  const cluster = await SimulatedCluster.install(undefined, { workers });
  const oldRecord = cluster.files.text(recordPath) ?? "";
  await cluster.succeed("etcd", "snapshot", "/site/old.db");
  cluster.unreachable.add(name);
  await cluster.succeed("reset", name, "--no-clean", "--force", "--yes");
  cluster.unreachable.clear();
  return { cluster, useOldRecord: () => cluster.files.edit(recordPath, oldRecord) };
}

function recorded(cluster: SimulatedCluster): string[] | undefined {
  return JSON.parse(cluster.files.text(recordPath) ?? "").removedNodes;
}

function imitateRestore(cluster: SimulatedCluster): void {
  // The snapshot has no ban.
  cluster.afterRun = (phase) => void (phase === "restore_data" && cluster.removed.clear());
  cluster.output = (bundle) =>
    JSON.parse(bundle.get("run.json") ?? "").phase !== "restore_start"
      ? ""
      : ["etcdClusterId", "etcdRevision"]
        .map((name) => `\x1e${JSON.stringify({ event: "fact", name, value: "1" })}\n`).join("");
}

function restore(cluster: SimulatedCluster) {
  imitateRestore(cluster);
  const { clusterName } = cluster.plan.definition;
  return cluster.succeed("etcd", "restore", "/site/old.db", "--confirm", clusterName, "--yes");
}

Deno.test("no routine command logs in to a removed worker, and install brings it back by name", async () => {
  const { cluster } = await withRemoved("w1");
  assert.deepEqual(recorded(cluster), ["w1"]);
  await cluster.edit({ kubernetesVersion: "1.36.1" });
  const lines = ["upgrade", "apply", "install", "certs renew --force", "rotate ssh-keys"];
  for (const line of lines) {
    const { stderr } = await cluster.succeed(...line.split(" "), "--yes");
    assert.ok(!cluster.logins.includes("w1"), line);
    assert.deepEqual([...cluster.removed], ["w1"], line);
    assert.match(stderr, /"w1" was removed from the cluster[^]*hakube install \S+ w1/, line);
  }
  await cluster.succeed("install", "w1", "--yes");
  assert.deepEqual(cluster.runs.slice(0, 2), ["m0 allow_return", "w1 node"]);
  assert.equal(recorded(cluster), undefined);
  await cluster.succeed("status");
});

Deno.test("no command that changes machines runs anything on a removed node, except reset", async (t) => {
  // `adopt` has no cluster yet, and `cancel` starts nothing.
  for (
    const command of changingCommands.filter(({ line }) => !/^(reset|adopt|cancel)/.test(line))
  ) {
    await t.step(command.line, async () => {
      const { cluster, run } = await prepareCommand(command);
      cluster.nodes.delete("w0");
      cluster.removed.add("w0");
      const confirm = command.question.startsWith("Type") ? ["--confirm", "lab"] : [];
      const { code, stderr } = await run(["--yes", ...confirm]);
      assert.notEqual(code, 5, stderr);
      assert.ok(cluster.runs.length > 0, stderr);
      assert.ok(!cluster.logins.includes("w0"), stderr);
    });
  }
});

Deno.test("a backup and the preflight checks leave out a removed master", async () => {
  const { cluster } = await withRemoved("m0");
  await cluster.succeed("etcd", "snapshot", "/site/new.db");
  assert.deepEqual(cluster.logins.toSorted(), ["m1", "m2"]);
  await cluster.hakube("preflight");
  assert.deepEqual([...new Set(cluster.logins)].toSorted(), ["m1", "m2", "w0", "w1"]);
});

Deno.test("a rollback with its snapshot removes a node again that has left since the upgrade", async () => {
  const cluster = await SimulatedCluster.install(undefined, { workers });
  cluster.ownState = (name) => ({ facts: name.startsWith("m") ? { etcdClusterId: "1" } : {} });
  await cluster.edit({ kubernetesVersion: "1.37.0" });
  await cluster.succeed("upgrade", "--yes");
  await cluster.succeed("reset", "w1", "--no-clean", "--force", "--yes");
  await cluster.edit({ kubernetesVersion: "1.36.0" });
  cluster.clock.advance({ seconds: 60 });
  imitateRestore(cluster);
  await cluster.succeed("rollback", "--confirm", "lab", "--yes");
  assert.ok(cluster.runs.includes("m0 restore_data") && !cluster.logins.includes("w1"));
  assert.deepEqual([...cluster.removed], ["w1"]);
});

Deno.test("status names no command that lets a removed node in, and its advice heals", async () => {
  for (const name of ["w1", "m2"]) {
    const { cluster } = await withRemoved(name);
    const { nextStep }: ClusterStatus = JSON.parse(
      (await cluster.fail(7, "status", "--json")).stdout,
    );
    assert.ok(!cluster.logins.includes(name));
    assert.deepEqual([nextStep?.rule, nextStep?.needsPerson, nextStep?.command], [
      "node-removed",
      true,
      undefined,
    ]);
    assert.match(
      nextStep?.message ?? "",
      /^delete \w+ from the definition, or, .* hakube install \S+ \w+$/,
    );
    if (name === "w1") await cluster.edit({ workers: workers.slice(0, 1) });
    else await cluster.succeed("install", name, "--yes");
    await cluster.succeed("apply", "--yes");
    await cluster.succeed("status");
  }
});

Deno.test("each of the three places keeps a node out by itself", async () => {
  for (const place of ["record", "history", "etcd"]) {
    const { cluster, useOldRecord } = await withRemoved("w1");
    if (place !== "record") useOldRecord();
    if (place !== "history") cluster.kept.clear();
    if (place !== "etcd") cluster.removed.clear();
    await cluster.succeed("apply", "--yes");
    assert.ok(!cluster.logins.includes("w1"), place);
    assert.deepEqual(recorded(cluster), ["w1"], place);
  }
});

Deno.test("a restore removes the node again, also from a colleague's old clone", async () => {
  for (const name of ["w1", "m2"]) {
    const { cluster, useOldRecord } = await withRemoved(name);
    useOldRecord();
    await restore(cluster);
    assert.deepEqual(cluster.runs.filter((run) => run.startsWith(name)), []);
    assert.ok(cluster.runs.includes("m0 forget"));
    assert.deepEqual([[...cluster.removed], recorded(cluster)], [[name], [name]]);
  }
});

Deno.test("an old cluster.json does not remove a node that a colleague has brought back", async () => {
  const { cluster } = await withRemoved("m2");
  const record = cluster.files.text(recordPath) ?? "";
  await cluster.succeed("install", "m2", "--yes");
  cluster.files.edit(recordPath, record);
  await cluster.succeed("status");
  await restore(cluster);
  assert.ok(cluster.runs.includes("m2 restore_data") && !cluster.runs.includes("m0 forget"));
});

Deno.test("apply adds a node again after reset --rejoin, and after its own interrupted replacement", async () => {
  const cluster = await SimulatedCluster.install(undefined, { workers });
  await cluster.succeed("reset", "w1", "--rejoin", "--yes");
  await cluster.succeed("apply", "--yes");
  assert.ok(cluster.runs.includes("w1 node"));

  cluster.wipe("w0");
  await cluster.edit({ kubernetesVersion: "1.36.1" });
  cluster.failing = "m1 upgrade_node";
  await cluster.fail(6, "apply", "--yes");
  assert.deepEqual([...cluster.removed], ["w0"]);
  cluster.failing = undefined;
  cluster.clock.advance({ seconds: 60 });
  await cluster.succeed("apply", "--yes");
  assert.ok(cluster.runs.includes("w0 node"));
});

Deno.test("a node whose drain has failed is not removed, and a removed one can be cleaned later", async () => {
  const { cluster } = await withRemoved("w1");
  cluster.failing = "m0 leave";
  await cluster.fail(6, "reset", "w0", "--yes");
  cluster.failing = undefined;
  await cluster.succeed("install", "--yes");
  assert.ok(cluster.runs.includes("w0 node"));
  await cluster.succeed("reset", "w1", "--dry-run");
  assert.ok(cluster.logins.includes("w1"));
});

Deno.test("apply deletes the firewall rules for a machine that has left", async () => {
  const cluster = await SimulatedCluster.install(undefined, { workers });
  cluster.firewalls.set("m0", []);
  await cluster.succeed("apply", "--open-firewall", "--yes");
  cluster.changeAnswers = (answers) => ({
    ...answers,
    in_effect: { ...answers["in_effect"], firewallSources: "10.88.0.10\n10.88.0.21\n" },
  });
  const plan = async () => (await cluster.succeed("apply", "--dry-run")).stderr;
  await cluster.edit({ workers: workers.slice(0, 1) });
  assert.doesNotMatch(await plan(), /firewalls/, "the node is still in the cluster");
  await cluster.succeed("reset", "w1", "--yes");
  assert.match(
    (await cluster.hakube("status")).stdout,
    /m0: its ufw still has rules for 10.88.0.21/,
  );
  assert.match(await plan(), /rules .* firewalls[^]*m0/);
});

Deno.test("a command that names a removed node fails, instead of doing nothing", async () => {
  const { cluster } = await withRemoved("w1");
  for (const line of ["reboot w1", "reboot w0 w1", "upgrade w1", "certs renew w1 --force"]) {
    const { stderr } = await cluster.fail(5, ...line.split(" "));
    assert.match(stderr, /^error: "w1" was removed/m);
    assert.deepEqual(cluster.runs, []);
  }
});
