import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { PreconditionError } from "../../errors.ts";
import { findProblems, systemPodRules } from "../wait_for_pods.ts";

const controlPlaneRules = [...systemPodRules, "etcd-full"];
const limitSeconds = 420;

/** The API shows the pods as they are in the snapshot until their kubelet reports, which it does every 10 seconds. */
const steadySeconds = 15;

/**
 * Waits until `status` would find the control plane and the pod network ready, on the nodes that have taken part.
 * @param awaitsNetwork false if only a later command can make the pod network work
 * @throws PreconditionError if that takes too long
 */
export async function waitForRestored(cluster: LiveCluster, awaitsNetwork: boolean): Promise<void> {
  const { ports: { clock }, runs, stop, say } = cluster;
  say(`waiting for the control plane${awaitsNetwork ? " and the pod network" : ""}`);
  const awaitedRules = [...controlPlaneRules, ...awaitsNetwork ? ["pod-network-not-ready"] : []];
  const hasJoined = (name: string): boolean => runs.nodes.get(name)?.greeting.joined ?? false;
  const start = clock.monotonicSeconds();
  let lastProblem = start;
  for (;;) {
    const problems = await findProblems(cluster, awaitedRules, hasJoined);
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
