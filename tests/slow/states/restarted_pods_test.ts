/** A kubelet reports a restarted program late. These tests show how the commands end in the meantime. */
import assert from "node:assert/strict";
import { exitCodes } from "../../../src/errors.ts";
import { damage } from "../../support/fakes/damaged_states.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";

const waiting = /waiting until the restarted pods are ready/;

/** After each run on any node, the scheduler of m2 is not ready until hakube has asked this many times. */
async function withLateScheduler(reads: number, changes: object = {}) {
  const cluster = await SimulatedCluster.install();
  const { answers, ownState } = cluster;
  damage(cluster, cluster.plan, {
    answers: [["pods", /(?<="kube-scheduler-m2".*)True/g, "False"]],
  });
  const late = { status: cluster.answers["status"] ?? assert.fail("no status") };
  Object.assign(cluster, { answers, ownState });
  await cluster.edit(changes);
  let left = 0;
  cluster.afterRun = () => left = reads;
  cluster.failRequest = (request, node) => {
    if (request === "status" && node === "m0") left--;
    return undefined;
  };
  cluster.ownState = () => left > 0 ? { answers: late } : {};
  return cluster;
}

const commands = {
  "upgrade --role master": { kubernetesVersion: "1.37.3" },
  "apply": { kubeadm: { kubeletConfiguration: { maxPods: 150 } } },
  "reboot": {},
  "certs renew --force": {},
  "rotate service-account-key": {},
};

for (const [line, changes] of Object.entries(commands)) {
  Deno.test(`status finds all pods ready right after ${line}`, async () => {
    const cluster = await withLateScheduler(7, changes);
    const { stderr } = await cluster.succeed(...line.split(" "));
    assert.match(stderr, waiting);
    assert.doesNotMatch(stderr, /is not ready/);
    assert.match((await cluster.hakube("status")).stdout, /^m2 .* 3\/3 /m);
  });
}

for (const line of ["apply", "install m2"]) {
  Deno.test(`${line} waits for the pods of a node that its boot script repairs`, async () => {
    const cluster = await withLateScheduler(7);
    cluster.damages.add({
      node: "m2",
      field: "files",
      from: "/etc/containerd/config.toml",
      to: "/etc/containerd/other",
      repairedBy: "m2 node",
    });
    const { stderr } = await cluster.succeed(...line.split(" "));
    assert.match(stderr, waiting);
    assert.doesNotMatch(stderr, /is not ready/);
  });
}

Deno.test("a pod that stays broken fails the command, but only if it was ready before", async () => {
  const cluster = await withLateScheduler(Infinity);
  const broken = await cluster.hakube("reboot", "m2");
  assert.equal(broken.code, exitCodes["check-failed"], broken.stderr);
  assert.match(broken.stderr, /have not become ready\n.*m2: its kube-scheduler is not ready/);
  const other = await cluster.succeed("reboot", "w0");
  assert.doesNotMatch(other.stderr, waiting);
  const { stderr } = await cluster.succeed("reboot", "m2");
  assert.match(stderr, /warning: m2: its kube-scheduler is not ready/);
});

Deno.test("install is no success if it cannot read the pods after its scripts", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.afterRun = () => cluster.failRequest = () => "lost";
  const { code, stderr } = await cluster.hakube("install", "m2");
  assert.equal(code, exitCodes["check-failed"], stderr);
  assert.match(stderr, /have not become ready\n.*no master answers/);
});
