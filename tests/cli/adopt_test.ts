import assert from "node:assert/strict";
import { stringify } from "yaml";
import { valueAt } from "../../src/definition/json_path.ts";
import { exitCodes } from "../../src/errors.ts";
import { memberList } from "../support/samples/kubeadm_machine.ts";
import { typingPrompter } from "../support/fakes/typing_prompter.ts";
import { documentsIn } from "../support/json_documents.ts";
import { adoptableCluster } from "../support/fakes/adoptable_cluster.ts";

/** Tests `hakube adopt` with simulated nodes. */

const adopt = ["adopt", "/other/cluster.json"];

Deno.test("adopt asks once, moves etcd one master after another, then installs and changes settings", async () => {
  const cluster = await adoptableCluster();
  const prompter = typingPrompter(["yes"]);
  const { code, stdout } = await cluster.run([...adopt, "--json"], { prompter });
  assert.equal(code, 0, stdout);
  assert.deepEqual(prompter.questions, ["Take over this cluster?"]);
  const phases = cluster.runs.map((run) => run.split(" ")[1]);
  assert.deepEqual(cluster.runs.slice(0, 3), ["m0 adopt", "m1 adopt", "m2 adopt"]);
  assert.deepEqual([...new Set(phases)], [
    "adopt",
    "node",
    "cluster",
    "renew_kubelet",
    "apply_settings",
  ]);
  const kinds = documentsIn(stdout).map(({ kind }) => kind).filter((kind) =>
    !["ProgressEvent", "Stage"].includes(kind)
  );
  assert.deepEqual(kinds, ["AdoptionPlan", "PreflightReport", "InstallPlan", "RunSummary"]);
});

Deno.test("adopt --dry-run writes no file, and runs nothing", async () => {
  const cluster = await adoptableCluster();
  const before = await cluster.files.read("/other/cluster.json");
  const { code, stderr } = await cluster.run([...adopt, "--dry-run"], {});
  assert.equal(code, 0, stderr);
  assert.match(stderr, /The definition of this cluster:[^]*"old" changes in this order/);
  assert.deepEqual(await cluster.files.list("/other"), ["cluster.json"]);
  assert.deepEqual(await cluster.files.read("/other/cluster.json"), before);
  assert.deepEqual(cluster.runs, []);
});

Deno.test("adopt refuses a cluster before the first change", async () => {
  const command = ["etcd", "--quota-backend-bytes=8000000000"];
  const otherEtcd = await adoptableCluster({
    etcd: stringify({ metadata: { name: "etcd" }, spec: { containers: [{ command }] } }),
  });
  const editedKubelet = await adoptableCluster({ kubelet: "maxPods: 250" });
  const otherKubelet = await adoptableCluster();
  Object.assign(otherKubelet.nodes.get("w0") ?? {}, { kubernetesVersion: "1.35.0" });
  const noSystemd = await adoptableCluster();
  noSystemd.machines = { systemd: false };
  const addedFlag = await adoptableCluster();
  addedFlag.damages.add({ node: "m2", from: "compared", to: "-    - --v=5\ncompared" });
  const changedFlag = await adoptableCluster();
  changedFlag.damages.add({
    node: "m1",
    from: "compared",
    to: "-    - --audit-log-maxage=1\ncompared",
  })
    .add({ node: "m1", from: /(?<=audit-log-maxage=)30/g, to: "1" });
  const unreadable = await adoptableCluster();
  Object.assign(unreadable.answers, { stored: { objects: "", upgrading: "" } });
  const cases = [
    [addedFlag, /would be lost\n.*m2: --v=5 in /],
    [changedFlag, /would be lost\n.*m1: apiServer.extraArgs.audit-log-maxage has 1/],
    [unreadable, /ConfigMaps could not be read/],
    [otherEtcd, /etcd would lose its setting --quota-backend-bytes/],
    [editedKubelet, /m0, m1, m2, w0: the kubelet would lose maxPods=250/],
    [otherKubelet, /w0 needs the package kubelet 1.36.0, but has 1.35.0/],
    [noSystemd, /--ignore-preflight systemd/],
  ] as const;
  for (const [cluster, message] of cases) {
    const { code, stderr } = await cluster.run(adopt, {});
    assert.match(stderr, message);
    assert.deepEqual([code, cluster.runs], [exitCodes["check-failed"], []]);
  }
});

Deno.test("adopt refuses a master with two addresses before it writes a definition", async () => {
  const etcdMembers = memberList({ m0: "10.88.0.10", m1: "10.88.0.111", m2: "10.88.0.12" });
  const cluster = await adoptableCluster({ etcdMembers });
  const { code, stderr } = await cluster.run([...adopt, "--yes"], {});
  assert.match(
    stderr,
    /m1: etcd uses the address 10.88.0.111, but the kubelet reports 10.88.0.11;/,
  );
  assert.deepEqual([code, cluster.runs], [exitCodes["check-failed"], []]);
  assert.deepEqual(await cluster.files.list("/other"), ["cluster.json"]);
});

Deno.test("adopt keeps OIDC and an own file with keys, and says what it leaves to the user", async () => {
  const apiServer = {
    extraArgs: [
      { name: "oidc-issuer-url", value: "https://login.example" },
      { name: "oidc-client-id", value: "kubernetes" },
      { name: "oidc-ca-file", value: "/etc/kubernetes/pki/oidc.crt" },
      { name: "encryption-provider-config", value: "/etc/enc/keys.yaml" },
    ],
    extraVolumes: [{ name: "enc", hostPath: "/etc/enc", mountPath: "/etc/enc", readOnly: true }],
  };
  const cluster = await adoptableCluster({}, {
    apiServer: { ...apiServer, certSANs: ["127.0.0.1", "localhost"] },
  });
  const { code, stdout } = await cluster.run([...adopt, "--yes", "--json"], {});
  assert.equal(code, 0, stdout);
  const plan = documentsIn(stdout).find(({ kind }) => kind === "AdoptionPlan");
  const notes = `${valueAt(plan, ["notes"])}`;
  assert.match(
    notes,
    /does not copy them to a new one: \/etc\/enc, \/etc\/kubernetes\/pki\/oidc.crt/,
  );
  assert.match(notes, /Secrets stay encrypted with your own keys/);
  const written = JSON.parse(
    (await cluster.run(["show", "/other/cluster.json", "--json"], {})).stdout,
  );
  assert.deepEqual([written.kubeadm.clusterConfiguration, written.encryptionAtRest], [
    { apiServer },
    false,
  ]);
  assert.ok(!cluster.runs.includes("m0 rewrite_secrets"));
});

Deno.test("adopt accepts a flag of etcd if the definition has the same value", async () => {
  const command = ["etcd", "--quota-backend-bytes=8589934592"];
  for (const [quotaBytes, isRefused] of [["8Gi", false], ["4Gi", true]] as const) {
    const cluster = await adoptableCluster({
      etcd: stringify({ metadata: { name: "etcd" }, spec: { containers: [{ command }] } }),
    });
    const written = JSON.parse(
      new TextDecoder().decode(await cluster.files.read("/other/cluster.json")),
    );
    cluster.files.edit("/other/cluster.json", JSON.stringify({ ...written, etcd: { quotaBytes } }));
    const { stderr } = await cluster.run([...adopt, "--dry-run"], {});
    assert.equal(stderr.includes("setting --quota-backend-bytes"), isRefused, stderr);
  }
});

Deno.test("adopt takes over a cluster whose CA file has a chain", async () => {
  const cluster = await adoptableCluster();
  const keys = cluster.answers.keys ?? assert.fail();
  Object.assign(keys, {
    frontProxyCA: `${valueAt(keys, ["frontProxyCA"])}${valueAt(keys, ["etcdCA"])}`,
  });
  const { code, stderr } = await cluster.run([...adopt, "--yes"], {});
  assert.equal(code, 0, stderr);
});
