import type { LiveCluster } from "../cluster/live_cluster.ts";
import type { FactReaders } from "../cluster/observation.ts";
import { observe } from "../cluster/observe.ts";
import { rules } from "../cluster/rules/rules.ts";
import type { WorkKind } from "../spec/scripts.ts";
import { type Stage, workOf } from "./plan.ts";

/** The rules that find a pod of the control plane or of kube-proxy that is not known to be ready. */
export const systemPodRules: readonly string[] = [
  "api-silent",
  "pods-unknown",
  "pod-missing",
  "pod-not-ready",
];

const restartsPods: Readonly<Record<WorkKind, boolean>> = {
  compare: false,
  restart: true,
  "new-keys": true,
  "boot-script": true,
  "remove-cas": true,
  renew: true,
  remove: false,
  stop: true,
  defrag: false,
  adopt: true,
};

const limitSeconds = 60;

/**
 * Waits until the system pods are ready on the nodes where these stages have restarted programs. The scripts ask a
 * program directly, but its kubelet reports it up to 20 seconds later, and `status` would fail until then.
 *
 * A pod may have been broken before, and the stages are complete. So neither the time limit nor Ctrl-C is a failure.
 */
export async function waitForRestartedPods(
  stages: readonly Stage[],
  cluster: LiveCluster,
): Promise<void> {
  const { ports: { clock }, stop, say } = cluster;
  const restarts = stages.flatMap(workOf).filter(({ kind }) => restartsPods[kind]);
  const restarted = new Set(restarts.flatMap(({ nodes }) => nodes));
  if (restarted.size === 0) return;
  const awaitedRules = [...systemPodRules, "pod-network-not-ready"];
  const look = (): Promise<string[]> =>
    findProblems(cluster, awaitedRules, (name) => restarted.has(name));
  const end = clock.monotonicSeconds() + limitSeconds;
  let problems = await look();
  if (problems.length > 0) say("waiting until the restarted pods are ready");
  while (problems.length > 0 && clock.monotonicSeconds() < end && !stop.aborted) {
    await clock.sleep(3);
    problems = await look();
  }
  for (const problem of problems) say(`warning: ${problem}`);
}

/** Reads the cluster, and returns what these rules find in it as a whole, or on the nodes that count. */
export async function findProblems(
  cluster: LiveCluster,
  awaitedRules: readonly string[],
  counts: (nodeName: string) => boolean,
): Promise<string[]> {
  const { spec, ports } = cluster;
  const awaited = rules.filter(({ id }) => awaitedRules.includes(id));
  const readers: FactReaders = Object.assign({}, ...awaited.map(({ reads }) => reads));
  const seen = await observe(cluster, readers);
  // The rules about pods find nothing without an answer, and that must not count as ready.
  if (spec.definition.masters.every(({ nodeName }) => seen.failures.has(nodeName))) {
    return ["no master answers, so the state of the pods is unknown"];
  }
  return awaited.flatMap((one) => one.find(seen, { spec, now: ports.clock.now() }))
    .filter(({ node, isNote }) => !isNote && (node === undefined || counts(node)))
    .map(({ node, message }) => node === undefined ? message : `${node}: ${message}`);
}
