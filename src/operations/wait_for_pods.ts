import type { LiveCluster } from "../cluster/live_cluster.ts";
import type { FactReaders } from "../cluster/observation.ts";
import { observe } from "../cluster/observe.ts";
import { rules } from "../cluster/rules/rules.ts";
import { PreconditionError } from "../errors.ts";
import { describeFinding, type Finding } from "../finding.ts";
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

const awaitedRules = [...systemPodRules, "pod-network-not-ready"];

/** For pods that were broken before, or that are new. They may wait for something that hakube does not provide. */
const patienceSeconds = 60;

/** A kubelet delays the start of a program that has exited by five minutes at most. */
const limitSeconds = 330;

function restartedNodes(stages: readonly Stage[]): Set<string> {
  const restarts = stages.flatMap(workOf).filter(({ kind }) => restartsPods[kind]);
  return new Set(restarts.flatMap(({ nodes }) => nodes));
}

/** Names the nodes on which these stages will restart programs, and whose system pods are ready now. */
export async function findHealthyNodes(
  stages: readonly Stage[],
  cluster: LiveCluster,
): Promise<string[]> {
  const joined = [...restartedNodes(stages)].filter((name) =>
    cluster.runs.nodes.get(name)?.greeting.joined
  );
  if (joined.length === 0) return [];
  const found = await readFindings(cluster, awaitedRules);
  return joined.filter((name) => found.every(({ node = name }) => node !== name));
}

/**
 * Waits until the system pods are ready on the nodes where these stages have restarted programs. The scripts ask a
 * program directly, but its kubelet reports it up to 20 seconds later, and `status` would fail until then. The stages are
 * complete, so Ctrl-C is no failure.
 * @param healthy from {@link findHealthyNodes}. Problems of the other nodes are only warnings
 * @throws PreconditionError if the change has left pods broken that were ready before
 */
export async function waitForRestartedPods(
  stages: readonly Stage[],
  healthy: readonly string[],
  cluster: LiveCluster,
): Promise<void> {
  const { ports: { clock }, stop, say } = cluster;
  const restarted = restartedNodes(stages);
  if (restarted.size === 0) return;
  const look = async (): Promise<Finding[]> =>
    (await readFindings(cluster, awaitedRules))
      .filter(({ node }) => node === undefined || restarted.has(node));
  const start = clock.monotonicSeconds();
  let problems = await look();
  let lasting = problems.filter(({ node }) => healthy.some((name) => name === (node ?? name)));
  if (problems.length > 0) say("waiting until the restarted pods are ready");
  while (problems.length > 0 && !stop.aborted) {
    const seconds = lasting.length > 0 ? limitSeconds : patienceSeconds;
    if (clock.monotonicSeconds() - start >= seconds) break;
    await clock.sleep(3);
    problems = await look();
    // While a DaemonSet replaces its pods, another node has a problem each time.
    lasting = problems.filter((one) => lasting.some(({ node }) => node === one.node));
  }
  if (lasting.length > 0 && !stop.aborted) {
    throw new PreconditionError("all scripts have run, but the system pods have not become ready", [
      ...lasting.map(describeFinding),
      "to see what to do: hakube status DEFINITION",
    ]);
  }
  for (const problem of problems) say(`warning: ${describeFinding(problem)}`);
}

/** Reads the cluster, and returns what these rules find in it as a whole, or on the nodes that count. */
export async function findProblems(
  cluster: LiveCluster,
  ruleIds: readonly string[],
  counts: (nodeName: string) => boolean,
): Promise<string[]> {
  return (await readFindings(cluster, ruleIds))
    .filter(({ node }) => node === undefined || counts(node)).map(describeFinding);
}

async function readFindings(cluster: LiveCluster, ruleIds: readonly string[]): Promise<Finding[]> {
  const { spec, ports } = cluster;
  const awaited = rules.filter(({ id }) => ruleIds.includes(id));
  const readers: FactReaders = Object.assign({}, ...awaited.map(({ reads }) => reads));
  const seen = await observe(cluster, readers);
  // The rules about pods find nothing without an answer, and that must not count as ready.
  if (spec.definition.masters.every(({ nodeName }) => seen.failures.has(nodeName))) {
    return [{ message: "no master answers, so the state of the pods is unknown" }];
  }
  return awaited.flatMap((one) => one.find(seen, { spec, now: ports.clock.now() }))
    .filter(({ isNote }) => !isNote);
}
