import assert from "node:assert/strict";
import { curableStates, inflict, statesWithCauses } from "../../support/fakes/curable_states.ts";
import { damagedStates, optionalKeys } from "../../support/fakes/damaged_states.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { findDeadEnds, followHints, pairsOfStates } from "../../support/in_process/follow_hints.ts";

/** Follows the last hint of `status`. `tests/slow/nightly/every_hint_test.ts` does that for all states, and all pairs. */

async function clusterWith(...titles: string[]): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install(undefined, optionalKeys);
  const states = titles.map((title) =>
    curableStates.find((state) => state.title === title) ?? assert.fail(title)
  );
  await inflict(cluster, states);
  return cluster;
}

function lastLine(text: string): string {
  return text.trimEnd().split("\n").at(-1) ?? "";
}

Deno.test("the hints heal the states with a cause, and a sample of all pairs", async () => {
  const sample = pairsOfStates.filter((_, index) => index % 150 === 75);
  const deadEnds = await findDeadEnds([...statesWithCauses.map((state) => [state]), ...sample]);
  assert.ok(deadEnds.length === 0, deadEnds.join("\n\n"));
});

Deno.test("status names the cause first, and a refusal ends with the same step", async () => {
  const expected = {
    "a master has an old disk": [
      /^problem: m2: its service etcd keeps exiting with \[panic: tocommit\(1827\)/,
      /^next: remove m2, so that apply can add it again; .*: hakube reset --rejoin \S+ m2$/,
    ],
    "a master has a new address": [
      /^problem: m2: has the address 10.88.0.12 in the cluster, but 10.88.0.42 in the definition/,
      /: hakube render \S+ && hakube reset --rejoin \S+ m2$/,
    ],
    "kubeadm upgrade has run by hand on a master": [
      /^problem: m0: has Kubernetes 1.36.3 in kube-apiserver, kube-controller-manager, kube-scheduler, the package kubeadm, but/,
      /^next: write kubernetesVersion: 1.36.3 into the definition, .*: hakube apply --render \S+$/,
    ],
  } as const;
  for (const [title, [cause, step]] of Object.entries(expected)) {
    const cluster = await clusterWith(title);
    const { stdout } = await cluster.fail(7, "status", "--quiet");
    assert.match(stdout, cause);
    assert.match(lastLine(stdout), step);
    const { stderr } = await cluster.fail(7, "apply", "--render", "--yes");
    assert.deepEqual(cluster.runs, []);
    assert.equal(lastLine(stderr), `  hint: ${lastLine(stdout)}`);
    assert.doesNotMatch(stdout + stderr, /hakube (rollback|reboot)|match the definition/);
  }
});

Deno.test("the versions that a worker reports lead to no change of the definition", async () => {
  const cluster = await clusterWith("a worker was upgraded by hand");
  const before = await cluster.definition();
  assert.equal(await followHints(cluster, []), undefined);
  assert.equal(await cluster.definition(), before);
});

Deno.test("no step removes a master while etcd needs it, or while its disk is the cause", async () => {
  const oldDisk = "a master has an old disk";
  for (
    const other of ["etcd is slow", "two masters are off", "the root disk of a master is full"]
  ) {
    const commands: string[] = [];
    const step = await followHints(await clusterWith(oldDisk, other), commands);
    assert.deepEqual(commands, []);
    assert.doesNotMatch(step?.command ?? "", /reset/);
  }
});

Deno.test("among many faults, status starts with the dead member of etcd", async () => {
  const cluster = await clusterWith();
  await inflict(cluster, damagedStates.filter(({ title }) => title.startsWith("many things")));
  const { stdout } = await cluster.fail(7, "status");
  assert.match(lastLine(stdout), /: hakube reset \S+ 9f$/);
});

Deno.test("status of a healthy cluster has no step, and reads no logs", async () => {
  const cluster = await clusterWith();
  const { stdout } = await cluster.succeed("status", "--json");
  assert.equal(JSON.parse(stdout).nextStep, undefined);
  assert.deepEqual(
    new Set(cluster.requests),
    new Set(["status", "master", "in_effect", "stored", "network_pods"]),
  );
});
