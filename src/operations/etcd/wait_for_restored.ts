import type { LiveCluster } from "../../cluster/live_cluster.ts";
import type { FactReaders } from "../../cluster/observation.ts";
import { observe } from "../../cluster/observe.ts";
import { rules } from "../../cluster/rules/rules.ts";
import { PreconditionError } from "../../errors.ts";

const controlPlaneRules = [
  "api-silent",
  "etcd-full",
  "pods-unknown",
  "pod-missing",
  "pod-not-ready",
];
const limitSeconds = 420;

/** The API shows the pods as they are in the snapshot until their kubelet reports, which it does every 10 seconds. */
const steadySeconds = 15;

/**
 * Waits until `status` would find the control plane and the pod network ready, on the nodes that have taken part.
 * @param awaitsNetwork false if only a later command can make the pod network work
 * @throws PreconditionError if that takes too long
 */
export async function waitForRestored(cluster: LiveCluster, awaitsNetwork: boolean): Promise<void> {
  const { ports: { clock }, stop, say } = cluster;
  say(`waiting for the control plane${awaitsNetwork ? " and the pod network" : ""}`);
  const awaitedRules = [...controlPlaneRules, ...awaitsNetwork ? ["pod-network-not-ready"] : []];
  const start = clock.monotonicSeconds();
  let lastProblem = start;
  for (;;) {
    const problems = await findProblems(cluster, awaitedRules);
    const now = clock.monotonicSeconds();
    if (problems.length > 0) lastProblem = now;
    else if (now - lastProblem >= steadySeconds) return;
    if (lastProblem - start > limitSeconds) {
      throw new PreconditionError("the data is restored, but the cluster is not ready", [
        ...problems,
        "do not restore again; to see all findings: hakube status DEFINITION",
      ]);
    }
    await clock.sleep(5, stop);
  }
}

async function findProblems(
  cluster: LiveCluster,
  awaitedRules: readonly string[],
): Promise<string[]> {
  const { plan, ports, runs } = cluster;
  const awaited = rules.filter(({ id }) => awaitedRules.includes(id));
  const readers: FactReaders = Object.assign({}, ...awaited.map(({ reads }) => reads));
  const seen = await observe(cluster, readers);
  return awaited.flatMap((one) => one.find(seen, { plan, now: ports.clock.now() }))
    .filter(({ node, isNote }) =>
      !isNote && (node === undefined || runs.nodes.get(node)?.facts.joined)
    )
    .map(({ node, message }) => node === undefined ? message : `${node}: ${message}`);
}
