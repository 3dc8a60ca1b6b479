import assert from "node:assert/strict";
import { exitCodes } from "../../src/errors.ts";
import { damage, damagedStates } from "../support/fakes/damaged_states.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

/** `install`, `upgrade` and `apply` have the same guards. tests/slow/nightly/every_way_test.ts tries all combinations. */

const refused = exitCodes["check-failed"];
const proxy = { https: "http://proxy.example:3128" };
const node = (nodeName: string, end: number) => ({
  nodeName,
  privateIP: `10.88.0.${end}`,
  sshHostKey: validHostKey,
});
const state = (start: string) =>
  damagedStates.find(({ title }) => title.startsWith(start)) ?? assert.fail(start);

async function run(cluster: SimulatedCluster, line: string, expected = 0): Promise<string> {
  // Each snapshot needs its own name, and a rollback changes the definition.
  await cluster.clock.sleep(60);
  if (line.startsWith("rollback")) await cluster.define({});
  const { code, stdout, stderr } = await cluster.hakube(...line.split(" "));
  assert.equal(code, expected, `${line}\n${stdout}${stderr}`);
  return stdout + stderr;
}

const ran = ({ runs }: SimulatedCluster, script: string) =>
  runs.filter((one) => one.endsWith(` ${script}`)).map((one) => one.split(" ")[0]).sort().join();

Deno.test("neither install nor a new worker lifts the refusal to restart the only working master", async () => {
  const cluster = await SimulatedCluster.install();
  const installed = cluster.plan;
  await cluster.edit({ proxy, workers: [node("w0", 20), node("w1", 21)] });
  damage(cluster, installed, state("only m0 has"));
  for (const command of ["apply", "install"]) {
    const output = await run(cluster, command, refused);
    assert.match(output, /cannot restart now[^]*only new and broken nodes: hakube install/);
    assert.deepEqual(cluster.runs, []);
  }
  await run(cluster, "install w1 m1 m2");
  assert.equal(ran(cluster, "node"), "m1,m2,w1");
});

Deno.test("install brings a replaced master back before it restarts the others", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.wipe("m2");
  await cluster.edit({ proxy });
  await run(cluster, "install");
  assert.deepEqual(cluster.runs.slice(0, 2), ["m2 node", "m2 cluster"]);
  assert.equal(ran(cluster, "node"), "m0,m1,m2,w0");
});

Deno.test("upgrade removes a setting before the version that does not know it, and leaves out a new one", async () => {
  const kubeadm = { kubeletConfiguration: { featureGates: { DevicePluginCDIDevices: true } } };
  const cluster = await SimulatedCluster.install(undefined, {
    kubernetesVersion: "1.33.4",
    kubeadm,
  });
  await cluster.edit({ kubernetesVersion: "1.34.3", kubeadm: {} });
  assert.match(await run(cluster, "upgrade"), /DevicePluginCDIDevices.*→ no value/);
  const scripts = [...new Set(cluster.runs.map((one) => one.split(" ")[1]))];
  assert.deepEqual(scripts.filter((one) => /apply_settings|upgrade_node/.test(one ?? "")), [
    "apply_settings",
    "upgrade_node",
  ]);

  await cluster.edit({
    kubernetesVersion: "1.35.5",
    kubeadm: { kubeletConfiguration: { maxPods: 90 } },
  });
  assert.match(
    await run(cluster, "upgrade"),
    /upgrade leaves out these settings.*\n +kubelet.maxPods/,
  );
  assert.equal(ran(cluster, "apply_settings"), "");
});

Deno.test("upgrade does not pass over a node that has lost its machine", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ kubernetesVersion: "1.36.3" });
  cluster.wipe("w0");
  assert.match(await run(cluster, "upgrade", refused), /w0: its kubelet has stopped/);
  await run(cluster, "upgrade --role master");
});

Deno.test("upgrade makes no new keys for assets that are missing", async () => {
  const cluster = await SimulatedCluster.install();
  const output = await run(cluster, "upgrade --render --assets-dir /site/other", exitCodes.assets);
  assert.doesNotMatch(output, /hakube render/);
});

Deno.test("a broken worker that keeps its version does not fail the rollback of the masters", async () => {
  const cluster = await SimulatedCluster.install();
  const installed = cluster.plan;
  await cluster.edit({ kubernetesVersion: "1.36.3" });
  await run(cluster, "upgrade --role master");
  Object.assign(cluster.nodes.get("w0") ?? {}, { script: "# another one" });
  damage(cluster, installed, state("a worker is not Ready"));
  const plan = await run(cluster, "rollback --dry-run");
  assert.match(plan, /m0 \(.*m0.sh/);
  assert.doesNotMatch(plan, /w0 \(.*w0.sh/);
});

Deno.test("upgrade checks the machines for the new version", async () => {
  const cluster = await SimulatedCluster.install(undefined, { kubernetesVersion: "1.34.3" });
  await cluster.edit({ kubernetesVersion: "1.35.5" });
  cluster.machines = { cgroup: 1, cgroupControllers: "" };
  assert.match(await run(cluster, "upgrade", refused), /preflight checks failed: cgroup/);
  assert.deepEqual(cluster.runs, []);
  const json = await run(cluster, "upgrade --dry-run --json --ignore-preflight cgroup");
  assert.equal(JSON.parse(json.trim().split("\n").at(-1) ?? "").kind, "UpgradePlan");
});

Deno.test("after the last part of an upgrade, and after a rollback, apply has nothing to do", async () => {
  const cluster = await SimulatedCluster.install();
  const assertFinished = async () => {
    assert.doesNotMatch(await run(cluster, "status"), /boot script|hakube apply/);
    assert.match(await run(cluster, "apply"), /already matches/);
  };
  await cluster.edit({ kubernetesVersion: "1.36.3" });
  await run(cluster, "upgrade");
  await assertFinished();
  await run(cluster, "rollback");
  await assertFinished();
  await cluster.edit({ kubernetesVersion: "1.37.3" });
  await run(cluster, "upgrade --role master");
  assert.equal(ran(cluster, "node"), "m0,m1,m2");
  await run(cluster, "upgrade w0");
  await assertFinished();
  assert.match(
    await run(cluster, "rollback --dry-run"),
    /with the old versions.*\n(.*\n)*.*run the changed boot script/,
  );
});

Deno.test("a command that gives no node a new version keeps the way back from the last upgrade", async () => {
  const cluster = await SimulatedCluster.install(undefined, { etcdVersion: "3.6.14" });
  await cluster.edit({ kubernetesVersion: "1.37.2" });
  await run(cluster, "upgrade");
  const record = () => JSON.parse(cluster.files.text("/site/assets/cluster.json")).lastUpgrade;
  const first = record();
  await cluster.edit({ kubernetesVersion: "1.37.3" });
  for (const failing of ["m0 pull_images", "m0 upgrade_node"]) {
    cluster.failing = failing;
    await run(cluster, "upgrade", exitCodes.script);
    assert.deepEqual(record(), first);
  }
  await cluster.edit({ etcd: { quotaBytes: "4Gi" } });
  cluster.failing = "m2 upgrade_etcd";
  await run(cluster, "apply --skip-upgrade", exitCodes.script);
  await cluster.edit({ kubernetesVersion: "1.37.2", etcd: undefined });
  assert.match(await run(cluster, "rollback --dry-run"), /→ 1\.36\.0/);

  await cluster.edit({ kubernetesVersion: "1.37.3" });
  cluster.failing = "m1 upgrade_node";
  await run(cluster, "upgrade", exitCodes.script);
  assert.deepEqual([record().from, record().to].map((one) => one.kubernetesVersion), [
    "1.37.2",
    "1.37.3",
  ]);
});

Deno.test("the plan lists a colleague's setting that goes away together with another change", async () => {
  const cluster = await SimulatedCluster.install();
  const path = "/site/assets/cluster.json";
  const own = cluster.files.text(path);
  await cluster.edit({ kubeadm: { kubeletConfiguration: { containerLogMaxFiles: 7 } } });
  await run(cluster, "apply");
  cluster.files.edit(path, own);
  await cluster.edit({ kubeadm: { kubeletConfiguration: { maxPods: 90 } } });
  const plan = await run(cluster, "apply --dry-run --allow-old-files --remove-settings");
  assert.match(plan, /maxPods: no value → 90/);
  assert.match(plan, /containerLogMaxFiles/);
});
