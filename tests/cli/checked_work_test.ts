import assert from "node:assert/strict";
import { damage, type DamagedState, damagedStates } from "../support/fakes/damaged_states.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

/** The runner holds the rules against every stage, and a failed read is never taken for good news. */

function state(title: string): DamagedState {
  return damagedStates.find((one) => one.title.startsWith(title)) ?? assert.fail(title);
}

async function expect(
  cluster: SimulatedCluster,
  line: string,
  code: number,
  words = /(?:)/,
): Promise<string> {
  const result = await cluster.hakube(...line.split(" "));
  const output = result.stdout + result.stderr;
  assert.equal(result.code, code, output);
  assert.match(output, words);
  return output;
}

Deno.test("apply fails if its last check cannot read something, and names it", async () => {
  const cluster = await SimulatedCluster.install();
  const named = {
    stored: /ConfigMaps could not/,
    versions: /list of nodes could not/,
    in_effect: /"w0" sent an empty answer/,
  };
  for (const [failing, words] of Object.entries(named)) {
    await cluster.edit({ host: { packages: [failing.replace("_", "-")] } });
    cluster.failRequest = (request) =>
      request === failing && cluster.runs.length > 0 ? "empty" : undefined;
    assert.match(
      await expect(cluster, "apply --yes", 7, /cannot tell whether "lab" matches/),
      words,
    );
  }
  await cluster.edit({ podNetwork: { networkPolicies: true } });
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{}" };
  const items = [{ kind: "DaemonSet", metadata: { name: "kube-flannel-ds", annotations } }];
  cluster.answers = { pod_network: { objects: JSON.stringify({ items }) } };
  cluster.failRequest = (request) =>
    request === "pod_network" && cluster.runs.length > 0 ? "empty" : undefined;
  await expect(cluster, "apply --yes", 7, /the pod network could not be read/);
});

Deno.test("a request that fails once on each node is repeated", async () => {
  const cluster = await SimulatedCluster.install();
  for (const [failing, how] of [["versions", "empty"], ["in_effect", "lost"]] as const) {
    const failed = new Set<string>();
    cluster.failRequest = (request, node) =>
      request === failing && !failed.has(node) && failed.add(node) ? how : undefined;
    await expect(cluster, "apply --yes", 0, /already matches/);
    assert.ok(failed.size >= 3);
  }
});

Deno.test("apply leaves out a worker that logs in but does not answer, and is no success", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.failRequest = (_, node) => node === "w0" ? "lost" : undefined;
  await expect(cluster, "apply --yes", 5, /w0 is left out/);
  await expect(cluster, "status", 7, /w0.*not checked/);
});

Deno.test("reset removes no node while the list of nodes cannot be read", async () => {
  const cluster = await SimulatedCluster.install();
  damage(cluster, cluster.plan, {
    ...state("the definition is old"),
    answers: [["nodes", /.+/s, ""]],
  });
  await expect(cluster, "reset w0 --yes", 7, /the list of nodes could not be read/);
  assert.deepEqual(cluster.runs, []);
});

Deno.test("rotate refuses healthy masters that the definition lacks, and no hint removes them", async () => {
  const masters = [0, 1, 2, 3, 4].map((index) => ({
    nodeName: `m${index}`,
    privateIP: `10.88.0.1${index}`,
    sshHostKey: validHostKey,
  }));
  const cluster = await SimulatedCluster.install(undefined, { masters });
  await cluster.edit({ masters: masters.slice(0, 3) });
  for (const line of ["rotate encryption-key", "rotate ca --finish", "etcd defrag"]) {
    assert.doesNotMatch(await expect(cluster, `${line} --dry-run`, 7), /hakube reset/);
  }
  cluster.failRequest = (request) => request === "etcd" ? "empty" : undefined;
  await expect(
    cluster,
    "rotate encryption-key --dry-run",
    5,
    /the members of etcd could not be read/,
  );
});

Deno.test("certs renew does not restart the only API server that works, but may repair the others", async () => {
  const cluster = await SimulatedCluster.install();
  damage(cluster, cluster.plan, state("only m0 has a working API server"));
  await expect(
    cluster,
    "certs renew m0 --force --yes",
    7,
    /m1: its API server[^]*m2: its API server/,
  );
  assert.deepEqual(cluster.runs, []);
  await expect(cluster, "certs renew m1 m2 --force --yes", 0);
});

Deno.test("a later stage does not start if an earlier one has left the cluster weak", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ kubeadm: { kubeletConfiguration: { maxPods: 150 } } });
  cluster.afterRun = () => damage(cluster, cluster.plan, state("etcd is slow"));
  await expect(cluster, "apply --yes", 7, /etcd is slow/);
  assert.ok(cluster.runs.includes("m0 apply_settings") && !cluster.runs.includes("m0 node"));
});

Deno.test("after the hint for a lost worker, no command waits for it", async () => {
  const cluster = await SimulatedCluster.install();
  damage(cluster, cluster.plan, state("a worker is off"));
  await cluster.edit({ kubernetesVersion: "1.36.3" });
  const lines = ["upgrade", "certs renew --force", "rotate ca", "rotate ssh-keys"];
  for (const line of ["apply", ...lines]) {
    const { stderr } = await cluster.hakube(...line.split(" "), "--dry-run");
    assert.match(stderr, /if it is lost: hakube reset \S+ w0$/m, line);
  }
  await expect(cluster, "reset w0 --yes", 0);
  await expect(cluster, "apply --dry-run", 0, /"w0" was removed from the cluster/);
  for (const line of lines) await expect(cluster, `${line} --dry-run`, 0);
});
