/** Upgrades in parts, and the way back, with the real commands on a simulated cluster. */
import assert from "node:assert/strict";
import { AssetsError, exitCodes } from "../../../src/errors.ts";
import { definitionPath } from "../../support/fakes/installed_site.ts";
import { sealedSnapshot } from "../../support/samples/sealed_snapshot.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { noTerminal } from "../../support/fakes/typing_prompter.ts";
import { validHostKey } from "../../support/fakes/valid_definition.ts";
import { documentsIn } from "../../support/json_documents.ts";

const refused = exitCodes["check-failed"];
const worker = (index: number) => ({
  nodeName: `w${index}`,
  privateIP: `10.88.0.2${index}`,
  sshHostKey: validHostKey,
  labels: { zone: `z${index}` },
});

async function before(kubernetesVersion: string, changes: object = {}): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install(undefined, {
    workers: [0, 1].map(worker),
    ...changes,
  }, { "check.sh": "true\r\n" });
  await cluster.edit({ kubernetesVersion });
  return cluster;
}

async function run(cluster: SimulatedCluster, line: string, expected: number = 0): Promise<string> {
  // Each snapshot needs its own name, and the command may change the definition.
  await cluster.clock.sleep(60);
  if (line.startsWith("rollback")) await cluster.define({});
  const { code, stdout, stderr } = await cluster.hakube(...line.split(" "));
  assert.equal(code, expected, `${line}\n${stdout}${stderr}`);
  return stdout + stderr;
}

const ran = ({ runs }: SimulatedCluster, phase: string) =>
  runs.filter((one) => one.endsWith(` ${phase}`)).map((one) => one.split(" ")[0]).join();
const defined = async (cluster: SimulatedCluster) =>
  JSON.parse(await cluster.definition()).kubernetesVersion;

Deno.test("the masters come first, and a half upgraded cluster is healthy and can change", async () => {
  const cluster = await before("1.37.3");
  for (const names of ["w0", "m0 m1 w0"]) {
    assert.match(await run(cluster, `upgrade ${names}`, refused), /upgrade the masters first/);
  }
  for (
    const choice of ["w7", "m0 --role worker", "-l zone=none", "--pause", "--max-unavailable 0%"]
  ) await run(cluster, `upgrade ${choice}`, exitCodes.usage);
  cluster.unreachable.add("w1");
  await run(cluster, "upgrade --role master");
  assert.equal(ran(cluster, "upgrade_node"), "m0,m1,m2");
  cluster.unreachable.clear();
  assert.match(await run(cluster, "status"), /the upgrade of w0, w1 remains/);

  await cluster.edit({
    workers: [0, 1, 2].map(worker),
    kubeadm: { kubeletConfiguration: { maxPods: 150 } },
  });
  assert.match(await run(cluster, "apply --dry-run"), /add --skip-upgrade/);
  await run(cluster, "apply --skip-upgrade");
  assert.deepEqual([ran(cluster, "upgrade_node"), cluster.nodes.get("w2")?.kubernetesVersion], [
    "",
    "1.37.3",
  ]);
  assert.match(await run(cluster, "apply --skip-upgrade"), /nothing but the upgrade/);

  await run(cluster, "upgrade -l zone=z1");
  assert.equal(ran(cluster, "upgrade_node"), "w1");
  await run(cluster, "upgrade");
  assert.deepEqual([ran(cluster, "upgrade_node"), ran(cluster, "renew")], ["w0", ""]);
});

Deno.test("the check comes from the assets, and --pause asks between nodes", async () => {
  const cluster = await before("1.36.0", { applicationCheck: { script: "./check.sh" } });
  await cluster.files.remove("/site/check.sh");
  cluster.onRun = (bundle) => bundle.get("cluster/application_check.sh") !== "true\n";
  await run(cluster, "reboot", exitCodes.script);
  assert.equal(ran(cluster, "reboot_node"), "");
  const prompter = {
    ...noTerminal,
    interactive: true,
    confirm: (question: unknown) => Promise.resolve(question === "Continue with m1?"),
  };
  const { code } = await cluster.run(
    ["reboot", definitionPath, "--yes", "--pause", "--skip-check"],
    { prompter },
  );
  assert.deepEqual([code, ran(cluster, "reboot_node")], [130, "m0,m1"]);
});

Deno.test("reboot --if-needed skips only nodes that say that they need none", async () => {
  const cluster = await before("1.36.0");
  cluster.ownState = (name) => ({
    answers: name === "w1" ? {} : { reboot_need: { reason: "none\n" } },
  });
  await run(cluster, "reboot --if-needed");
  assert.equal(ran(cluster, "reboot_node"), "w1");
  assert.match(await run(cluster, "reboot --if-needed w0"), /none of these nodes/);
  assert.match(await run(cluster, "reboot --if-needed w0 --run true"), /ifNeeded=yes/);
  cluster.failRequest = (request) => request === "reboot_need" ? "empty" : undefined;
  await run(cluster, "reboot --if-needed", refused);
});

Deno.test("an upgrade that removes an API in use needs consent, and names excluding charts", async () => {
  const cluster = await before("1.37.3", {
    addons: [{
      name: "shop",
      manifest: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "shop" } }],
    }],
  });
  const metric = (release: string, resource: string) =>
    `apiserver_requested_deprecated_apis{group="networking.k8s.io",removed_release="${release}",resource="${resource}",subresource="",version="v1beta1"} 1\n`;
  const lines = {
    m0: "complete",
    m1: "",
    m2: `${metric("1.37", "ipaddresses")}${metric("1.40", "stays")}${metric("", "stays")}complete`,
  };
  cluster.ownState = (name) => ({ answers: { deprecated_apis: { lines: lines[name as "m0"] } } });
  cluster.answers = {
    charts: {
      lines:
        'web old {"kubeVersion":"\\u003c 1.37.0-0"}\nweb stays {"kubeVersion":">=1.20"}\nweb stays \ncomplete',
    },
    addons: {
      records: btoa("shop objects storage.k8s.io/v1beta1 VolumeAttributesClass - fast"),
      objects: "",
    },
  };
  assert.match(await run(cluster, "upgrade --yes", refused), /could not read: the metrics of m1/);
  lines.m1 = "complete";
  for (const command of ["upgrade", "apply"]) {
    for (const option of ["--dry-run", "--yes", "--yes --override-budgets"]) {
      assert.match(
        await run(cluster, `${command} ${option}`, exitCodes.usage),
        /web.old: kubeVersion "< 1.37.0-0"\n[^]*ipaddresses \(a client\), .*VolumeAttributesClass \(add-on shop\)\n[^]*add --allow-removed-apis/,
      );
      assert.deepEqual(cluster.runs, []);
    }
  }
  await run(cluster, "apply --dry-run --skip-upgrade");
  await run(cluster, "upgrade --yes --allow-removed-apis");
  assert.equal(ran(cluster, "upgrade_node"), "m0,m1,m2,w0,w1");
});

Deno.test("a patch release removes no API, so it needs no metrics", async () => {
  const cluster = await before("1.36.3");
  cluster.answers = { deprecated_apis: { lines: "" } };
  assert.doesNotMatch(await run(cluster, "upgrade --yes"), /could not read/);
});

Deno.test("a patch release goes back node by node, also after a failure", async () => {
  const cluster = await before("1.36.3");
  assert.match(await run(cluster, "rollback", refused), /no record of an upgrade/);
  await run(cluster, "upgrade");
  await run(cluster, "rollback --dry-run");
  assert.equal(await defined(cluster), "1.36.3");
  for (
    const [failing, nodes] of [
      ["w1 fetch_old_versions", ""],
      ["m1 roll_back_node", "w0,w1,m0,m1"],
      ["m0 roll_back_cluster", "m1,m2"],
    ]
  ) {
    cluster.failing = failing;
    await run(cluster, "rollback", exitCodes.script);
    assert.equal(ran(cluster, "roll_back_node"), nodes);
  }
  cluster.failing = undefined;
  await run(cluster, "rollback");
  assert.deepEqual([await defined(cluster), cluster.runs[0], ran(cluster, "roll_back_node")], [
    "1.36.0",
    "m0 roll_back_cluster",
    "",
  ]);
  assert.match(await run(cluster, "rollback"), /already have/);
  cluster.unreachable.add("w1");
  assert.match(await run(cluster, "rollback", exitCodes.connection), /w1 is left out/);
});

Deno.test("a rollback whose render fails says how to go on", async () => {
  const cluster = await before("1.36.3");
  await run(cluster, "upgrade");
  cluster.files.beforeChange = (_, path) => {
    if (path.includes("/assets/")) throw new AssetsError("the disk is full", ["free some space"]);
  };
  assert.match(await run(cluster, "rollback --yes", exitCodes.assets), /add --render/);
  cluster.files.beforeChange = () => {};
  await run(cluster, "rollback --yes --render");
  assert.equal(ran(cluster, "roll_back_node"), "w0,w1,m0,m1,m2");
});

Deno.test("workers go back alone, to the old repository, and the definition stays", async () => {
  const cluster = await before("1.37.3");
  await run(cluster, "upgrade");
  await run(cluster, "rollback m0", exitCodes.usage);
  cluster.onRun = (bundle) =>
    /v1\.36/.test(bundle.get("values/kubernetes_repository") ?? "") &&
    !bundle.has("values/kubernetes_version");
  await run(cluster, "rollback w1");
  assert.deepEqual([await defined(cluster), cluster.nodes.get("w1")?.kubernetesVersion], [
    "1.37.3",
    "1.36.0",
  ]);
  assert.match(await run(cluster, "status"), /the upgrade of w1 remains/);
});

Deno.test("a minor release needs the first snapshot, the name of the cluster, and the same masters and CAs", async () => {
  const cluster = await before("1.37.3");
  const [snapshot = ""] = /\/site\/snapshots\S+\.db/.exec(await run(cluster, "upgrade m0")) ?? [];
  await run(cluster, "upgrade");
  const plan = await run(cluster, "rollback --yes", exitCodes.usage);
  assert.match(plan, new RegExp(`${snapshot}[^]*save today's data[^]*is lost[^]*add --confirm`));
  assert.deepEqual([await defined(cluster), cluster.runs], ["1.37.3", []]);

  assert.match(
    await run(cluster, "rollback --snapshot /site/none.db", exitCodes.assets),
    /does not exist/,
  );
  cluster.files.files.set("/site/other.db", { bytes: sealedSnapshot(1024), mode: 0o600 });
  assert.match(
    await run(cluster, "rollback --snapshot /site/other.db", exitCodes.assets),
    /is not the snapshot/,
  );
  for (const name of ["m1", "w1"]) {
    cluster.unreachable.add(name);
    await run(cluster, "rollback", exitCodes.connection);
    cluster.unreachable.clear();
  }
  cluster.wipe("m2");
  assert.match(await run(cluster, "rollback", refused), /a master was replaced/);
  await run(cluster, "apply");
  const record = "/site/assets/cluster.json";
  cluster.files.edit(record, cluster.files.text(record).replace('"cas": "', "$&other"));
  assert.match(await run(cluster, "rollback", refused), /the CAs have changed/);
});

Deno.test("a half upgraded cluster has documented JSON", async () => {
  const cluster = await before("1.37.3");
  const kinds = {
    "upgrade m0": "RunSummary",
    "apply --skip-upgrade --dry-run": "PreflightReport",
    "reboot --if-needed --dry-run": "RebootPlan",
    "rollback --dry-run": "RollbackPlan",
    "tunnel": "Tunnel",
  };
  for (const [line, kind] of Object.entries(kinds)) {
    assert.equal(documentsIn(await run(cluster, `${line} --json`)).at(-1)?.kind, kind);
  }
});

Deno.test("a rollback loses no more than it must", async () => {
  const cluster = await before("1.36.3");
  await run(cluster, "upgrade m0");
  await run(cluster, "rollback --confirm other", exitCodes.usage);
  await cluster.edit({ kubernetesVersion: "1.37.3" });
  assert.match(await run(cluster, "rollback", refused), /no upgrade to kubernetesVersion 1.37.3/);
  const [newest = "none"] =
    /\/site\/snapshots\S+\.db/.exec(await run(cluster, "upgrade --role master")) ?? [];
  assert.ok((await run(cluster, "rollback --dry-run")).includes(newest));

  await cluster.edit({ kubernetesVersion: "1.35.0" });
  assert.match(await run(cluster, "rollback", refused), /only for Kubernetes 1.36/);
  await cluster.edit({ kubernetesVersion: "1.37.2" });
  assert.match(await run(cluster, "status", refused), /hakube rollback/);
  assert.match(await run(cluster, "rollback"), /keeps all its objects[^]*1.37.3 → 1.37.2/);
  await run(cluster, "upgrade w0");
  assert.match(await run(cluster, "rollback w0"), /1.37.2 → 1.36.0/);
});

Deno.test("a check that fails after the last node runs again", async () => {
  const cluster = await before("1.36.3", { applicationCheck: { script: "./check.sh" } });
  cluster.onRun = (bundle) => !bundle.get("run.json")?.includes('"after"');
  await run(cluster, "upgrade m0", exitCodes.script);
  await run(cluster, "upgrade m0", exitCodes.script);
  cluster.onRun = () => true;
  for (const runs of [["m0 check_applications"], []]) {
    await run(cluster, "upgrade m0");
    assert.deepEqual(cluster.runs, runs);
  }
});
