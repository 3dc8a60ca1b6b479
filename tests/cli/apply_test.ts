import assert from "node:assert/strict";
import { readClusterRecord } from "../../src/assets/cluster_record.ts";
import { valueAt } from "../../src/definition/json_path.ts";
import { exitCodes } from "../../src/errors.ts";
import { definitionPath } from "../support/fakes/installed_site.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { noTerminal, typingPrompter } from "../support/fakes/typing_prompter.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";
import { documentsIn } from "../support/json_documents.ts";

/** Tests `hakube apply` with simulated nodes. */

const maxPods = (maxPods: number) => ({ kubeadm: { kubeletConfiguration: { maxPods } } });
const flag = {
  kubeadm: {
    clusterConfiguration: { apiServer: { extraArgs: [{ name: "event-ttl", value: "2h" }] } },
  },
};
const node = (nodeName: string, last: number) => ({
  nodeName,
  privateIP: `10.88.0.${last}`,
  sshHostKey: validHostKey,
});
const apply = ["apply", definitionPath];

async function recordedSettings({ files }: SimulatedCluster) {
  return (await readClusterRecord(files, "/site/assets"))?.settings;
}

/** The operations that ran, without repetitions for further nodes. */
function operations({ runs }: SimulatedCluster): string {
  return runs.map((run) => run.split(" ")[1]).filter((name, i, all) => name !== all[i - 1]).join(
    " ",
  );
}

Deno.test("apply stops if the assets are rendered again while it waits for its answer", async () => {
  const cluster = await SimulatedCluster.install();
  const before = await recordedSettings(cluster);
  await cluster.edit(maxPods(200));
  const confirm = async () => {
    await cluster.edit(maxPods(7));
    return true;
  };
  const { code, stderr } = await cluster.run(apply, {
    prompter: { ...typingPrompter([]), confirm },
  });
  assert.match(stderr, /maxPods: no value → 200/);
  assert.match(stderr, /error: the assets in \S+ have changed since hakube made its plan/);
  assert.equal(code, exitCodes.assets);
  assert.deepEqual(cluster.runs, []);
  assert.deepEqual(await recordedSettings(cluster), before);
});

Deno.test("apply does not render over a render that ran while it waited for its answer", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.define(maxPods(200));
  const confirm = () => cluster.edit(maxPods(7)).then(() => true);
  const { code } = await cluster.run(apply, { prompter: { ...typingPrompter([]), confirm } });
  assert.deepEqual([code, cluster.runs], [exitCodes.assets, []]);
  assert.match(cluster.files.text("/site/assets/scripts/m0.sh"), /maxPods: 7$/m);
});

Deno.test("apply checks the cluster again if a master is lost while it waits for its answer", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(flag);
  const confirm = () => Promise.resolve(cluster.wipe("m2")).then(() => true);
  const { code, stderr } = await cluster.run(apply, {
    prompter: { ...typingPrompter([]), confirm },
  });
  assert.deepEqual([code, cluster.runs], [exitCodes["check-failed"], []], stderr);
});

Deno.test("apply names the nodes that it leaves out, and does not exit with 0", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ workers: [node("w0", 20), node("w1", 21), node("w2", 22)] });
  cluster.unreachable.add("w1");
  const { code, stderr } = await cluster.hakube("apply");
  assert.equal(code, exitCodes.connection, stderr);
  assert.ok(cluster.runs.includes("w2 node"));
  assert.match(stderr, /w1 is left out: [^]*1 of 2 nodes ok/);
});

Deno.test("a failed renewal after an upgrade names the command that completes it", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ kubernetesVersion: "1.36.1" });
  cluster.failing = "m1 renew_kubelet";
  const { stderr } = await cluster.hakube("upgrade");
  assert.match(stderr, /To continue, run hakube certs renew --force /);
  assert.doesNotMatch(stderr, /not started/);
});

Deno.test("apply runs what it has shown, if only the definition changes in the meantime", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(maxPods(200));
  const confirm = async () => {
    await cluster.define(maxPods(7));
    return true;
  };
  const { code, stderr } = await cluster.run(apply, {
    prompter: { ...typingPrompter([]), confirm },
  });
  assert.equal(code, 0, stderr);
  assert.equal(valueAt(await recordedSettings(cluster), ["kubelet", "maxPods"]), 200);
});

Deno.test("apply runs the preflight checks before it changes anything, and in a dry run", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(maxPods(200));
  cluster.machines = { systemd: false };
  for (const words of [["--dry-run"], []]) {
    const { code, stderr } = await cluster.hakube("apply", ...words);
    assert.equal(code, exitCodes["check-failed"], stderr);
    assert.match(stderr, /nothing was changed.*\n.*--ignore-preflight systemd\n/);
    assert.deepEqual(cluster.runs, []);
  }
  const ignored = await cluster.hakube("apply", "--ignore-preflight", "systemd");
  assert.equal(ignored.code, 0, ignored.stderr);
});

Deno.test("apply reads a definition from standard input once", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(maxPods(200));
  const input = [await cluster.definition()];
  const readInput = () =>
    Promise.resolve(new TextEncoder().encode(input.pop() ?? assert.fail("read twice")));
  const words = ["apply", "-", "--assets-dir", "/site/assets", "--yes"];
  const { code, stderr } = await cluster.run(words, { readInput });
  assert.equal(code, 0, stderr);
  assert.equal(operations(cluster), "apply_settings node cluster");
});

Deno.test("apply logs in once, asks once, and prints one summary", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(maxPods(200));
  const prompter = typingPrompter(["yes"]);
  const { code, stderr } = await cluster.run(apply, { prompter });
  assert.equal(code, 0, stderr);
  assert.deepEqual(cluster.logins.toSorted(), ["m0", "m1", "m2", "w0"]);
  assert.deepEqual(prompter.questions, ["Change the cluster?"]);
  assert.deepEqual(stderr.match(/^Stage \d of \d|\d of \d nodes ok/gm), [
    "Stage 1 of 2",
    "Stage 2 of 2",
    "4 of 4 nodes ok",
  ]);

  await cluster.edit(maxPods(100));
  const kinds = documentsIn((await cluster.hakube("apply", "--json")).stdout)
    .map(({ kind }) => kind).filter((kind) => kind !== "ProgressEvent");
  assert.deepEqual(kinds, [
    "ApplyPlan",
    "PreflightReport",
    "Stage",
    "Stage",
    "InstallPlan",
    "RunSummary",
  ]);
});

Deno.test("apply starts no stage after a failure, and calls no node ok that has work left", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(flag);
  cluster.failing = "m1 apply_settings";
  const { code, stderr } = await cluster.hakube("apply");
  assert.equal(code, exitCodes.script);
  assert.deepEqual(cluster.runs, ["m0 apply_settings", "m1 apply_settings"]);
  assert.match(stderr, /\n0 of 3 nodes ok.*\n\nStopped in stage 1 of 2\./);
});

Deno.test("apply prints no successful summary before the refusal of a later stage", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ ...flag, workers: [node("w0", 20), node("w1", 21)] });
  const push = cluster.runs.push.bind(cluster.runs);
  cluster.runs.push = (run: string) => {
    if (run === "w1 node") cluster.wipe("m2");
    return push(run);
  };
  const { code, stdout } = await cluster.hakube("apply", "--json");
  assert.equal(code, exitCodes["check-failed"]);
  assert.equal(operations(cluster), "node cluster");
  const [summary, error] = documentsIn(stdout).slice(-2);
  assert.deepEqual([summary?.kind, error?.kind], ["RunSummary", "Error"]);
  assert.match(JSON.stringify(summary), /"m0","state":"skipped".*not finished: stage 2 of 3/);
});

const upgrade = { kubernetesVersion: "1.36.1" };
const renewal = "renew renew_kubelet";
const upgraded = "pull_images upgrade_node drain_nodes upgrade_node uncordon_nodes";
const removal = "leave remove_member forget";
const masters = [node("m0", 10), node("m1", 11), node("m3", 13)];

/** What changes, which master is lost, the options, and the operations that run. */
const table: readonly (readonly [object, string | undefined, string[], string])[] = [
  [{}, undefined, [], ""],
  [{}, "m2", [], "node cluster"],
  [{ workers: [] }, undefined, [], ""],
  [{ workers: [] }, undefined, ["--remove-nodes"], "leave forget"],
  [flag, "m2", [], "node cluster apply_settings node cluster"],
  [upgrade, undefined, [], `rehearse ${upgraded} renew_kubelet node cluster`],
  [
    { ...upgrade, ...flag },
    "m2",
    [],
    `${removal} rehearse apply_settings ${upgraded} allow_return node cluster node cluster ${renewal}`,
  ],
  [{ masters }, "m2", ["--remove-nodes"], `${removal} node cluster node cluster`],
];

for (const [changes, lost, options, expected] of table) {
  const name = [Object.keys(changes), lost && `${lost} lost`, options].flat().filter(Boolean);
  Deno.test(`apply with ${name.join(", ") || "no change"} runs its stages`, async () => {
    const cluster = await SimulatedCluster.install();
    await cluster.edit(changes);
    if (lost !== undefined) cluster.wipe(lost);
    const dryRun = await cluster.hakube("apply", "--dry-run", ...options);
    assert.deepEqual([dryRun.code, cluster.runs], [0, []], dryRun.stderr);
    const { code, stderr } = await cluster.hakube("apply", ...options);
    assert.equal(code, 0, stderr);
    assert.equal(operations(cluster), expected);
    assert.deepEqual(cluster.logins, [...new Set(cluster.logins)]);
    assert.match((await cluster.hakube("apply", ...options)).stderr, /already matches/);
  });
}

Deno.test("apply leaves workers alone if only a flag of the API server changes", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(flag);
  await cluster.hakube("apply");
  assert.deepEqual(
    new Set(cluster.runs.map((run) => run.split(" ")[0])),
    new Set(["m0", "m1", "m2"]),
  );
});

Deno.test("apply offers to render a changed definition, and shows the changed lines on request", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.define(maxPods(200));
  const script = async () =>
    new TextDecoder().decode(await cluster.files.read("/site/assets/scripts/m0.sh"));

  const declined = await cluster.run(apply, { prompter: typingPrompter(["no"]) });
  assert.equal(declined.code, exitCodes.interrupted);
  assert.match(
    declined.stderr,
    /changes in this order[^]*^ {2}.*scripts\/m0\.sh, .*: would change$/m,
  );
  assert.doesNotMatch(declined.stderr, /^\+/m);
  assert.match(
    (await cluster.run([...apply, "--render", "--dry-run", "--verbose"], {})).stderr,
    /changes in this order[^]*^scripts\/m0\.sh: would change[^]*^\+maxPods: 200$/m,
  );
  assert.doesNotMatch(await script(), /maxPods/);

  const prompter = typingPrompter(["yes"]);
  const { code, stderr } = await cluster.run(apply, { prompter });
  assert.equal(code, 0, stderr);
  assert.deepEqual(prompter.questions, ["Change the cluster?"]);
  assert.match(await script(), /maxPods: 200/);
  assert.equal(operations(cluster), "apply_settings node cluster");
});

Deno.test("apply renders without a question only with --render", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.define(maxPods(200));
  for (const [words, prompter] of [[[], noTerminal], [["--yes"], typingPrompter([])]] as const) {
    const { code, stderr } = await cluster.run([...apply, ...words], { prompter });
    assert.equal(code, exitCodes.assets);
    assert.match(stderr, /add --render/);
  }
  const dryRun = await cluster.hakube("apply", "--render", "--dry-run", "--json");
  const plan = documentsIn(dryRun.stdout).find(({ kind }) => kind === "ApplyPlan");
  assert.match(JSON.stringify(plan), /"render":\[.*"scripts\/m0.sh"/);
  assert.equal((await cluster.hakube("apply")).code, exitCodes.assets);
  assert.equal((await cluster.hakube("apply", "--render")).code, 0);
  assert.match((await cluster.hakube("apply")).stderr, /already matches/);
});

Deno.test("if a move of the API is taken back, the boot scripts remove what it has left", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ masterLoadBalancerAddress: "10.88.0.7:6443" });
  cluster.failing = "m1 api_address";
  assert.equal((await cluster.hakube("apply", "--yes")).code, exitCodes.script);
  cluster.failing = undefined;
  await cluster.edit({ masterLoadBalancerAddress: "10.88.0.9:6443" });
  assert.doesNotMatch((await cluster.hakube("apply", "--dry-run")).stderr, /scripts changed since/);
  const { code, stderr } = await cluster.hakube("apply", "--yes");
  assert.equal(code, 0, stderr);
  assert.match(operations(cluster), /^api_address apply_settings node/);
  assert.match((await cluster.hakube("apply")).stderr, /already matches the definition/);
});

const beforeNewMasters = {
  "moves the API": { masterLoadBalancerAddress: undefined, loadBalancer: { type: "local" } },
  "upgrades": { kubernetesVersion: "1.37.0" },
};

for (const [what, change] of Object.entries(beforeNewMasters)) {
  Deno.test(`apply ${what} with the only master, and then adds others`, async () => {
    const cluster = await SimulatedCluster.install(undefined, { masters: [node("m0", 10)] });
    await cluster.edit({ ...change, masters: [node("m0", 10), node("m1", 11), node("m2", 12)] });
    const { code, stderr } = await cluster.hakube("apply", "--yes");
    assert.equal(code, 0, stderr);
    assert.deepEqual([...cluster.nodes.keys()].sort(), ["m0", "m1", "m2", "w0"]);
  });
}
